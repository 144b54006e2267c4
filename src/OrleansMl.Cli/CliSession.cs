using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using Spectre.Console;

namespace OrleansMl.Cli;

/// <summary>One run of one command: its client and its output.</summary>
internal sealed class CliSession : IDisposable
{
    // What isn't a terminal has no width of its own; a table there must not be broken into lines.
    private const int PlainWidth = 1_000_000;

    private OrleansMlClient? _client;

    public CliSession(CliEnvironment environment, ParseResult arguments, CancellationToken stopping)
    {
        Environment = environment;
        Arguments = arguments;
        Stopping = stopping;
        Json = arguments.GetValue(GlobalOptions.Json);
        Live = environment.IsTerminal && !Json;
    }

    public CliEnvironment Environment { get; }

    public ParseResult Arguments { get; }

    /// <summary>Cancelled when the command is to end.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>JSON instead of text.</summary>
    public bool Json { get; }

    /// <summary>Progress that redraws itself is wanted.</summary>
    public bool Live { get; }

    // Created on first use, because loading it slows the start of commands that print only lines.
    public IAnsiConsole Console => field ??= CreateConsole();

    public OrleansMlClient Client => _client ??= new OrleansMlClient(ClientOptions());

    public IReadOnlyList<Uri> Endpoints
    {
        get
        {
            var given = Arguments.GetValue(GlobalOptions.Url) ?? [];
            if (given.Length == 0)
                given =
                [
                    Environment.Variable("OML_URL") is { Length: > 0 } url
                        ? url
                        : GlobalOptions.DefaultUrl,
                ];
            return
            [
                .. given
                    .SelectMany(u =>
                        u.Split(
                            ',',
                            StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
                        )
                    )
                    .Select(u => new Uri(u, UriKind.RelativeOrAbsolute)),
            ];
        }
    }

    public OrleansMlClientOptions ClientOptions() =>
        new()
        {
            Endpoints = Endpoints,
            ApiKey =
                Arguments.GetValue(GlobalOptions.ApiKey) ?? Environment.Variable("OML_API_KEY"),
            TimeProvider = Environment.TimeProvider,
            // A person waits: a silo that isn't there is told in seconds, one that is being replaced is still waited for.
            MaxRetries = 6,
            OnRetry = Json ? null : NoteRetry,
        };

    public void Dispose() => _client?.Dispose();

    /// <summary>What was given for an argument, else its default.</summary>
    public T Get<T>(Argument<T> argument) => Arguments.GetValue(argument)!;

    /// <summary>What was given for an option, else its default.</summary>
    public T Get<T>(Option<T> option) => Arguments.GetValue(option)!;

    /// <summary>Writes a line of text, as it is.</summary>
    public void Line(string text) => Environment.Out.WriteLine(text);

    /// <summary>Writes a line to standard error.</summary>
    public void Note(string text) => Environment.Error.WriteLine(text);

    /// <summary>Writes the value as JSON with --json, else what <paramref name="text"/> writes.</summary>
    public void Result<T>(T value, Action text)
    {
        if (Json)
            Line(JsonSerializer.Serialize(value, ContractsJson.Options));
        else
            text();
    }

    /// <summary>Writes the value as JSON with --json, else a line of text.</summary>
    public void Result<T>(T value, string text) => Result(value, () => Line(text));

    /// <summary>Writes items as JSON with --json, else as a table.</summary>
    public void List<T>(
        IReadOnlyList<T> items,
        params (string Name, Func<T, string> Cell)[] columns
    ) => Result(items, () => Table(items, columns));

    /// <summary>Writes items as they come whole: as JSON with --json, else as a table.</summary>
    public async Task ListAsync<T>(
        IAsyncEnumerable<T> items,
        params (string Name, Func<T, string> Cell)[] columns
    ) => List(await items.ToListAsync(Stopping), columns);

    /// <summary>Writes a table of items, a row each.</summary>
    public void Table<T>(
        IEnumerable<T> items,
        params (string Name, Func<T, string> Cell)[] columns
    ) =>
        Table(
            Array.ConvertAll(columns, column => column.Name),
            items.Select(item => Array.ConvertAll(columns, column => column.Cell(item)))
        );

    /// <summary>Writes a table: with lines on a terminal, else columns alone.</summary>
    public void Table(IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows)
    {
        var table = new Table
        {
            Border = Environment.IsTerminal ? TableBorder.Rounded : TableBorder.None,
        };
        foreach (var column in columns)
            table.AddColumn(new TableColumn(new Text(column)) { NoWrap = !Environment.IsTerminal });
        foreach (var row in rows)
            table.AddRow(row.Select(cell => new Text(cell)));
        Console.Write(table);
    }

    private IAnsiConsole CreateConsole()
    {
        var colors =
            Environment.IsTerminal
            && !Arguments.GetValue(GlobalOptions.NoColor)
            && string.IsNullOrEmpty(Environment.Variable("NO_COLOR"));
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = Environment.IsTerminal ? AnsiSupport.Detect : AnsiSupport.No,
                ColorSystem = colors ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
                Interactive = Live ? InteractionSupport.Detect : InteractionSupport.No,
                Out = new AnsiConsoleOutput(Environment.Out),
            }
        );
        if (!Environment.IsTerminal)
            console.Profile.Width = PlainWidth;
        return console;
    }

    private void NoteRetry(RetryNotice notice)
    {
        // The first tries after a failure go to another endpoint or wait a moment: nothing to tell.
        if (notice.Retry >= 3)
            Note($"waiting for the cluster: {notice.Reason}");
    }
}
