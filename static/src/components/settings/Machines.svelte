<h3>Machines</h3>
