using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli;

/// <summary>Attaches handlers to commands and maps their exceptions to messages and exit codes.</summary>
internal static class CliAction
{
    private const string EncodingAdvice = "With oml, the option is --encoding NAME.";

    /// <summary>Sets a handler that returns the exit code.</summary>
    public static Command Runs(this Command command, Func<CliSession, Task<int>> body)
    {
        command.SetAction((arguments, stopping) => RunAsync(arguments, body, stopping));
        return command;
    }

    /// <summary>Sets a handler that succeeds unless it throws.</summary>
    public static Command Runs(this Command command, Func<CliSession, Task> body) =>
        command.Runs(async session =>
        {
            await body(session);
            return ExitCodes.Done;
        });

    /// <summary>Sets a handler that fetches a value and prints it, as JSON with --json.</summary>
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

    /// <summary>Sets a handler that prints items as a table, or as JSON with --json.</summary>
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
        catch (Exception e) when (MapError(e) is { } known)
        {
            var details = (e as OrleansMlException)?.Details ?? [];
            Report(
                environment,
                arguments.GetValue(GlobalOptions.Json),
                known.Code,
                Describe(e),
                details
            );
            return known.ExitCode;
        }
    }

    private static string Describe(Exception error) =>
        error switch
        {
            OrleansMlException { Reason: ErrorCauses.InvalidEncoding } e =>
                $"{e.ClusterMessage} {EncodingAdvice}",
            InvalidInputException { Cause: ErrorCauses.InvalidEncoding } =>
                $"{error.Message} {EncodingAdvice}",
            _ => error.Message,
        };

    /// <summary>Maps an exception to an error code and exit code. Returns null if it indicates a bug in this program.</summary>
    private static (string Code, int ExitCode)? MapError(Exception error) =>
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

    /// <summary>Writes an error to standard error, as text or JSON.</summary>
    public static void Report(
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
            environment.Error.WriteLine(JsonSerializer.Serialize(error, ResponseJson.Options));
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
