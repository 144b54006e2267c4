using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Cli;

/// <summary>Gives commands their bodies, and turns what these throw into a message and an exit code.</summary>
internal static class CliAction
{
    /// <summary>Gives a command a body that says what to exit with.</summary>
    public static Command Runs(this Command command, Func<CliSession, Task<int>> body)
    {
        command.SetAction((arguments, stopping) => RunAsync(arguments, body, stopping));
        return command;
    }

    /// <summary>Gives a command a body that is done when it returns.</summary>
    public static Command Runs(this Command command, Func<CliSession, Task> body) =>
        command.Runs(async session =>
        {
            await body(session);
            return ExitCodes.Done;
        });

    /// <summary>Makes a command get a value and show it, with --json as JSON.</summary>
    public static Command Shows<T>(
        this Command command,
        Func<CliSession, Task<T>> get,
        Action<CliSession, T> show
    ) =>
        command.Runs(async session =>
        {
            var value = await get(session);
            session.Result(value, () => show(session, value));
        });

    /// <summary>Makes a command list what it gets as a table, with --json as JSON.</summary>
    public static Command Lists<T>(
        this Command command,
        Func<CliSession, IAsyncEnumerable<T>> get,
        params (string Name, Func<T, string> Cell)[] columns
    ) => command.Runs(session => session.ListAsync(get(session), columns));

    private static async Task<int> RunAsync(
        ParseResult arguments,
        Func<CliSession, Task<int>> body,
        CancellationToken stopping
    )
    {
        var environment = ((CliInvocation)arguments.InvocationConfiguration).Environment;
        try
        {
            using var session = new CliSession(environment, arguments, stopping);
            return await body(session);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return ExitCodes.Interrupted;
        }
        catch (Exception e) when (Known(e) is { } known)
        {
            var details = (e as OrleansMlException)?.Details ?? [];
            Report(
                environment,
                arguments.GetValue(GlobalOptions.Json),
                known.Code,
                e.Message,
                details
            );
            return known.ExitCode;
        }
    }

    /// <summary>What an error is called and exits with; null: it is a defect of this program.</summary>
    private static (string Code, int ExitCode)? Known(Exception error) =>
        error switch
        {
            OrleansMlException e => (e.Code, ExitCodes.Of(e)),
            InvalidInputException
            or FormatException
            or FileNotFoundException
            or DirectoryNotFoundException => (OrleansMlErrorCodes.InvalidInput, ExitCodes.BadInput),
            ConflictException => (OrleansMlErrorCodes.Conflict, ExitCodes.Conflict),
            NotFoundException => (OrleansMlErrorCodes.NotFound, ExitCodes.NotFound),
            IOException or UnauthorizedAccessException => ("io", ExitCodes.Failed),
            _ => null,
        };

    private static void Report(
        CliEnvironment environment,
        bool json,
        string code,
        string message,
        IReadOnlyList<ApiErrorDetail> details
    )
    {
        if (json)
        {
            var error = new ApiError
            {
                Error = message,
                Code = code,
                Details = details.Count == 0 ? null : details,
            };
            environment.Error.WriteLine(JsonSerializer.Serialize(error, ContractsJson.Options));
            return;
        }
        environment.Error.WriteLine($"error: {message}");
        foreach (var detail in details)
        {
            var text =
                detail.Line > 0
                    ? $"line {detail.Line}, column {detail.Column}: {detail.Message}"
                    : detail.Message;
            // The message quotes the first error for clients that ignore the details.
            if (!message.Contains(text, StringComparison.Ordinal))
                environment.Error.WriteLine($"  {text}");
        }
    }
}
