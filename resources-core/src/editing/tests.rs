//! Editing through the folder, as the web server does.
