using System.CommandLine;
using System.Text.Json.Nodes;
using OrleansMl.Client.Code;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Code;

/// <summary>The command-line options that scripts and notebooks share.</summary>
internal sealed class CodeRunArguments(Command command)
{
    private readonly Option<string?> _entry = command.Option<string?>(
        "--entry FILE",
        "The file to run, if PATH is a folder. Default for scripts: main.py."
    );
    private readonly Option<string[]> _datasets = command.Option<string[]>(
        "--dataset DATASET",
        "A dataset to pass to the code, such as orders, orders@3 or NAME=orders@3. The code reads the dataset from $OML_DATA_DIR/NAME.parquet. You can repeat this option."
    );
    private readonly Option<string?> _splitColumn = command.Option<string?>(
        "--split-column NAME",
        "Add a column with each row's split (train, validation or test) to the datasets that the code receives."
    );
    private readonly Option<string?> _environment = command.Option<string?>(
        "--environment NAME",
        "The environment to run the code in, as configured by the cluster's operator. Default: the environment named 'default'."
    );
    private readonly Option<string?> _accelerator = command.Option<string?>(
        "--accelerator KIND",
        "The kind of compute slot: cpu, cuda or auto. Default: cpu."
    );
    private readonly Option<string[]> _labels = command.Option<string[]>(
        "--label NAME=VALUE",
        "Run only on a silo that has this label. You can repeat this option."
    );
    private readonly Option<string?> _timeout = command.Option<string?>(
        "--timeout DURATION",
        "The time limit of each attempt, such as 90s or 12h. Default: the silo's limit."
    );
    private readonly Option<string?> _memory = command.Option<string?>(
        "--memory SIZE",
        "The memory limit of each worker, such as 4GiB. Default: the silo's limit."
    );
    private readonly Option<int> _retries = command.Option<int>(
        "--retries",
        "Number of retries if the code fails."
    );
    private readonly Option<string?> _id = command.Option<string?>(
        "--task-id ID",
        "The task's ID. To run in a project, prefix the ID with the project's name, as in shop.report-1. Default: a new ID."
    );
    private readonly Option<int> _priority = command.Option<int>(
        "--priority",
        "Queue priority, -100 to 100; higher values run sooner."
    );
    private readonly Option<int?> _keep = command.Option<int?>(
        "--keep-seconds",
        "How long to keep the task and its files after it ends. Default: 7 days."
    );

    /// <summary>Whether to return as soon as the task is submitted.</summary>
    public Option<bool> Detach { get; } =
        command.Option<bool>("--detach", "Print the task's ID and return without waiting.");

    public CodeRunOptions Read(CliSession session, JsonObject parameters) =>
        new()
        {
            Entry = session.Get(_entry),
            Parameters = parameters,
            Datasets = ReadPairs(
                (session.Get(_datasets) ?? []).Select(text =>
                    text.Contains('=') ? text : $"{text.Split('@')[0]}={text}"
                ),
                "--dataset"
            ),
            SplitColumn = session.Get(_splitColumn),
            Environment = session.Get(_environment),
            Accelerator = session.Get(_accelerator),
            Labels = ReadPairs(session.Get(_labels) ?? [], "--label"),
            Timeout = session.Get(_timeout) is { } timeout
                ? ReadDuration(timeout, _timeout.Name)
                : null,
            Memory = session.Get(_memory),
            Retries = session.Get(_retries),
            WorkId = session.Get(_id),
            Priority = session.Get(_priority),
            KeepFor = session.Get(_keep) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        };

    public static TimeSpan ReadDuration(string text, string option) =>
        TimeSpan.FromSeconds(
            DurationText.SecondsOf(text)
                ?? throw new InvalidInputException(
                    $"{option}: expected a duration such as 90s, 15m, 12h or 7d, got '{text}'."
                )
        );

    private static Dictionary<string, string> ReadPairs(IEnumerable<string> texts, string option)
    {
        Dictionary<string, string> pairs = [];
        foreach (var text in texts)
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } name, var value])
                throw new InvalidInputException($"{option}: expected NAME=VALUE, got '{text}'.");
            if (!pairs.TryAdd(name, value))
                throw new InvalidInputException(
                    $"{option}: the name '{name}' is used twice. Give each value its own name with NAME=VALUE."
                );
        }
        return pairs;
    }
}
