-- The lowest and the highest average of minutes in each hour; null in the rows of earlier versions.
ALTER TABLE hours ADD COLUMN low REAL;
ALTER TABLE hours ADD COLUMN high REAL;
