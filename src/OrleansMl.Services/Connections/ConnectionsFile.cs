using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;

namespace OrleansMl.Services.Connections;

/// <summary>The connections that an administrator can change while the silo runs. A faulty edit leaves the earlier ones in effect.</summary>
public sealed partial class ConnectionsFile(string? path, ILogger logger)
{
    private static readonly JsonSerializerOptions Json = new(ContractsJson.Options)
    {
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
        RespectNullableAnnotations = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private readonly Lock _lock = new();
    private SourceOptions _current = new();
    private string? _problem;

    public bool IsFaulty => _problem is not null;

    /// <summary>Lists the files that sandboxes must hide from users' code.</summary>
    public static IEnumerable<string> ListPrivateFiles(SourceOptions options) =>
        new ConnectionsFile(options.File, NullLogger.Instance)
            .Read()
            .ListConnections()
            .Concat(options.ListConnections())
            .Select(each => each.Options.Secret?.Split(':', 2) is ["file", var file] ? file : null)
            .Append(options.File)
            .OfType<string>();

    public SourceOptions Read()
    {
        if (path is null)
            return _current;

        lock (_lock)
        {
            var problem = Reload(path);
            if (problem is not null && problem != _problem)
                LogFaulty(path, problem);

            _problem = problem;
            return _current;
        }
    }

    private string? Reload(string file)
    {
        try
        {
            var read = JsonSerializer.Deserialize<SourceOptions>(File.ReadAllText(file), Json);
            if (
                read is null
                || read.Projects.Values.Any(project => project is null)
                || read.ListConnections().Any(each => each.Options is null)
            )
                return "expected an object, got null.";

            if (read.Problems().ToList() is [_, ..] problems)
                return string.Join(' ', problems);

            _current = read;
            return null;
        }
        catch (JsonException error)
        {
            // The parser's message can quote the file.
            return $"line {error.LineNumber + 1} ({error.Path}) has an unknown key, an invalid value or a syntax error.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }

    [LoggerMessage(LogLevel.Error, "The connections in {Path} were not loaded: {Problem}")]
    private partial void LogFaulty(string path, string problem);
}
