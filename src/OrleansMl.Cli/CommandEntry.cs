using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>A top-level command's name, and the function that builds the command.</summary>
internal sealed record CommandEntry(string Name, Func<Command> Build);
