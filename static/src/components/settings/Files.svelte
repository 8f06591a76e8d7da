<h3>Files</h3>
