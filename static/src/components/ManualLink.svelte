<!-- This link leads to the page or section of the manual that explains the feature beside it. -->
<script lang="ts">
  /** Build `href` with `manualLink`. */
  const { href, topic }: { href: string; topic: string } = $props();
</script>

<a {href}>Manual: {topic}</a>
