namespace OrleansMl.Cli;

/// <summary>Top-level commands that <c>oml --help</c> lists under one heading.</summary>
internal sealed record CommandGroup(string Title, IReadOnlyList<CommandEntry> Commands);
