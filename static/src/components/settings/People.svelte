<h3>People</h3>
