using System.CommandLine;
using OrleansMl.Cli.Training;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

/// <summary>The options of <c>oml auto</c> that train a forecast. Its run compares the methods, so it needs no search.</summary>
internal sealed class AutoForecast
{
    private readonly Option<string[]> _series;
    private readonly Option<string[]> _known;
    private readonly Option<string[]> _targets;
    private readonly (string Key, Option<string?> Option)[] _settings;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="searchOptions">The options that apply only to a search.</param>
    public AutoForecast(
        Command command,
        Option<string?> time,
        Option<string[]> targets,
        IReadOnlyList<Option> searchOptions
    )
    {
        HorizonOption = command.Option<int?>(
            "--horizon STEPS",
            "Forecast this many steps of the target. Requires --time, which may then name several columns, such as year,month. Several targets are forecast as one series each."
        );
        _series = command.Option<string[]>(
            "--series COLUMN",
            "For a forecast: a column that identifies a series. To give several values, repeat this option or separate them with commas."
        );
        _known = command.Option<string[]>(
            "--known COLUMN",
            "For a forecast: a column whose future values are known, such as a planned price. To give several values, repeat this option or separate them with commas."
        );
        _targets = targets;
        _settings =
        [
            (
                "step",
                command.Option<string?>(
                    "--step PERIOD",
                    "For a forecast: sum the rows per hour, day, week, month, quarter or year. Default: the rows' own step."
                )
            ),
            (
                "gaps",
                command.Option<string?>(
                    "--gaps missing|zero",
                    "For a forecast: the value of a step without a row. Default: zero if --step sums the rows and no column is known; otherwise missing, but many gaps are rejected."
                )
            ),
            (
                "duplicates",
                command.Option<string?>(
                    "--duplicates sum|mean|last",
                    "For a forecast: how to merge the rows of one series and step. Default: sum with --step; otherwise they are rejected."
                )
            ),
            (
                "time_zone",
                command.Option<string?>(
                    "--time-zone ZONE",
                    "For a forecast: the time zone whose clock the steps follow, such as Europe/Berlin."
                )
            ),
        ];
        command.Validates(result =>
        {
            if (result.GetResult(HorizonOption) is null)
            {
                if (result.GetResult(_series) is not null || result.GetResult(_known) is not null)
                    result.AddError("--series and --known describe a forecast; add --horizon.");
                foreach (
                    var (_, option) in _settings.Where(setting =>
                        result.GetValue(setting.Option) is not null
                    )
                )
                    result.AddError($"{option.Name} describes a forecast; add --horizon.");
            }
            else if (result.GetValue(time) is null || result.GetValue(targets) is null or [])
                result.AddError("A forecast needs --target and --time.");
            else if (
                searchOptions.FirstOrDefault(option =>
                    result.GetResult(option) is { Implicit: false }
                ) is
                { } other
            )
                result.AddError(
                    $"{other.Name} does not apply to a forecast; remove it, or remove --horizon."
                );
        });
    }

    public Option<int?> HorizonOption { get; }

    public bool IsRequested(CliSession session) => session.Get(HorizonOption) is not null;

    /// <summary>Adds a forecast's targets to the columns that the import unpivots, if there are several.</summary>
    public TableOptions? Reshape(CliSession session, TableOptions? table) =>
        IsRequested(session) && session.Get(_targets) is { Length: > 1 } columns
            ? (table ?? new()) with
            {
                Unpivot = [.. table?.Unpivot ?? [], .. columns],
            }
            : table;

    /// <summary>Returns the forecast that the options describe, or null if they ask for a search.</summary>
    public ForecastTemplate? Read(CliSession session, DatasetManifest dataset, string? time)
    {
        if (session.Get(HorizonOption) is not { } horizon)
            return null;

        var targets = session.Get(_targets)!;
        var unpivoted = dataset.Form?.Unpivot;
        if (targets.Length > 1 && targets.Except(unpivoted ?? []).Any())
            throw new InvalidInputException(
                $"Several targets must be reshaped when a file is imported, but {dataset.Id} is a dataset. Pass its file instead."
            );

        var times = AutoCommand.ColumnsOf([time!], dataset);
        var series = AutoCommand.ColumnsOf(session.Get(_series) ?? [], dataset);
        return new(targets is [var target] ? target : UnpivotedColumns.Value, times, horizon)
        {
            // The unpivoted columns are series, unless they are months or years.
            Series =
                unpivoted is null || times.Contains(UnpivotedColumns.Series)
                    ? series
                    : [.. series.Union([UnpivotedColumns.Series])],
            Known = AutoCommand.ColumnsOf(session.Get(_known) ?? [], dataset),
            Settings =
            [
                .. _settings
                    .Where(setting => session.Get(setting.Option) is not null)
                    .Select(setting => (setting.Key, session.Get(setting.Option)!)),
            ],
        };
    }
}
