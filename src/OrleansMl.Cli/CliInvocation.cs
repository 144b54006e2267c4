using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>Passes the process environment to a command handler.</summary>
internal sealed class CliInvocation(CliEnvironment environment) : InvocationConfiguration
{
    public CliEnvironment Environment => environment;
}
