<h3>Checks</h3>
