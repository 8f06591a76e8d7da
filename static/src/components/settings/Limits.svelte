<h3>Limits</h3>
