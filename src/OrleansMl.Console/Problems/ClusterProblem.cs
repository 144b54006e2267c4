namespace OrleansMl.Console.Problems;

/// <summary>Something that needs an operator's attention.</summary>
/// <param name="Kind">The color: bad or warn.</param>
/// <param name="Text">One sentence of plain text.</param>
/// <param name="Href">The page with the details, relative to the console's base.</param>
internal sealed record ClusterProblem(string Kind, string Text, string Href);
