namespace OrleansMl.Console.Charts;

/// <summary>A box in a graph of steps.</summary>
/// <param name="Name">The step's name, unique in the graph.</param>
/// <param name="Note">The second line, such as its phase.</param>
/// <param name="Kind">The color: good, busy, warn, bad, or empty.</param>
/// <param name="Needs">The names of the steps before it. They must not form a cycle.</param>
public sealed record GraphStep(string Name, string Note, string Kind, IReadOnlyList<string> Needs);
