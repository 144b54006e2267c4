namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>An input, layer or output of a model.</summary>
/// <param name="Name">Its name; layers are named as in the weights file.</param>
/// <param name="Type">Its type, such as <c>Linear</c>.</param>
/// <param name="Inputs">The names of the nodes that feed it.</param>
public sealed record GraphNode(string Name, string Type, IReadOnlyList<string> Inputs);
