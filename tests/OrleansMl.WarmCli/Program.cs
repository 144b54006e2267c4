// Runs many oml commands in one process, because starting .NET costs far more than a typical command.
// The script "oml" in this folder writes a request's files to the folder args[0], sends a line, and reads the exit code.
using OrleansMl.Cli;

const int Crashed = 134;

while (await Console.In.ReadLineAsync() is not null)
    Console.WriteLine(await RunAsync());

async Task<int> RunAsync()
{
    await using var output = File.CreateText(Path.Combine(args[0], "output"));
    await using var error = File.CreateText(Path.Combine(args[0], "error"));
    try
    {
        ReplaceVariables(await ReadListAsync("variables"));
        Directory.SetCurrentDirectory(Environment.GetEnvironmentVariable("PWD")!);

        var environment = new CliEnvironment
        {
            Out = TextWriter.Synchronized(output),
            Error = TextWriter.Synchronized(error),
            In = Stream.Null,
            IsTerminal = false,
            Variable = Environment.GetEnvironmentVariable,
        };
        return await new OmlProgram(environment).RunAsync(
            await ReadListAsync("arguments"),
            CancellationToken.None
        );
    }
    catch (Exception unhandled) when (unhandled is not OutOfMemoryException)
    {
        await error.WriteLineAsync($"Unhandled exception. {unhandled}");
        return Crashed;
    }
}

async Task<string[]> ReadListAsync(string name) =>
    (await File.ReadAllTextAsync(Path.Combine(args[0], name))).Split('\0')[..^1];

static void ReplaceVariables(string[] assignments)
{
    foreach (string name in Environment.GetEnvironmentVariables().Keys)
        Environment.SetEnvironmentVariable(name, null);

    foreach (var parts in assignments.Select(assignment => assignment.Split('=', 2)))
        Environment.SetEnvironmentVariable(parts[0], parts[1]);
}
