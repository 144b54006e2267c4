using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using Spectre.Console;

namespace OrleansMl.Cli;

/// <summary>The client and output of one command invocation.</summary>
internal sealed class CliSession : IDisposable
{
    // Redirected output has no width, and its tables must not wrap.
    private const int PlainWidth = 1_000_000;

    private const int QuickRetries = 6;

    private static readonly TimeSpan OutageTimeout = TimeSpan.FromSeconds(75);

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

    /// <summary>Cancelled when the command should stop.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Whether to print JSON instead of text.</summary>
    public bool Json { get; }

    /// <summary>Whether to show live progress.</summary>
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
            ApiKey = Arguments.GetValue(GlobalOptions.ApiKey)
                ?? Environment.Variable("OML_API_KEY"),
            TimeProvider = Environment.TimeProvider,
            // Interactive use: report a silo that was never started within seconds, but wait for a cluster that has an outage.
            MaxRetries = QuickRetries,
            OutageTimeout = OutageTimeout,
            OnRetry = NoteRetry,
        };

    public void Dispose() => _client?.Dispose();

    /// <summary>Returns the argument's value or its default.</summary>
    public T Get<T>(Argument<T> argument) => Arguments.GetValue(argument)!;

    /// <summary>Returns the option's value or its default.</summary>
    public T Get<T>(Option<T> option) => Arguments.GetValue(option)!;

    /// <summary>Writes a line verbatim to standard output.</summary>
    public void Line(string text) => Environment.Out.WriteLine(text);

    /// <summary>Writes a line to standard error.</summary>
    public void Note(string text) => Environment.Error.WriteLine(text);

    /// <summary>Writes the value as JSON with --json; otherwise calls <paramref name="text"/>.</summary>
    public void Result<T>(T value, Action text)
    {
        if (Json)
            Line(JsonSerializer.Serialize(value, ResponseJson.Options));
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

    /// <summary>Collects all items, then writes them as a table, or as JSON with --json.</summary>
    public async Task ListAsync<T>(
        IAsyncEnumerable<T> items,
        params (string Name, Func<T, string> Cell)[] columns
    ) => List(await items.ToListAsync(Stopping), columns);

    /// <summary>Writes a table with one row per item.</summary>
    public void Table<T>(
        IEnumerable<T> items,
        params (string Name, Func<T, string> Cell)[] columns
    ) =>
        Table(
            Array.ConvertAll(columns, column => column.Name),
            items.Select(item => Array.ConvertAll(columns, column => column.Cell(item)))
        );

    /// <summary>Writes a table, with borders only on a terminal.</summary>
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
        // The first retries switch endpoints or wait briefly and are not worth reporting. With --json, only an outage is.
        if (notice.Retry >= (Json ? QuickRetries + 1 : 3))
            Note($"waiting for the cluster: {notice.Reason}");
    }
}
