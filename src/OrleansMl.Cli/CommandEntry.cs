using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>A top-level command.</summary>
/// <param name="Name">The command's name.</param>
/// <param name="Build">Builds the command.</param>
/// <param name="Summary">Its line on the first help page; null for a command of the common path.</param>
internal sealed record CommandEntry(string Name, Func<Command> Build, string? Summary = null);
