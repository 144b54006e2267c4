using System.CommandLine;
using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

/// <summary>The options of <c>oml auto</c> that train a forecast. Its run compares the methods, so it needs no search.</summary>
internal sealed class AutoForecast
{
    private readonly Option<int?> _horizon;
    private readonly Option<string[]> _series;
    private readonly Option<string[]> _known;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="searchOptions">The options that apply only to a search.</param>
    public AutoForecast(
        Command command,
        Option<string?> time,
        Option<string[]> targets,
        IReadOnlyList<Option> searchOptions
    )
    {
        _horizon = command.Option<int?>(
            "--horizon STEPS",
            "Forecast this many steps of the target. Requires --time."
        );
        _series = command.Option<string[]>(
            "--series COLUMN",
            "For a forecast: a column that identifies a series. To give several values, repeat this option or separate them with commas."
        );
        _known = command.Option<string[]>(
            "--known COLUMN",
            "For a forecast: a column whose future values are known, such as a planned price. To give several values, repeat this option or separate them with commas."
        );
        command.Validates(result =>
        {
            if (result.GetResult(_horizon) is null)
            {
                if (result.GetResult(_series) is not null || result.GetResult(_known) is not null)
                    result.AddError("--series and --known describe a forecast; add --horizon.");
            }
            else if (result.GetValue(time) is null || result.GetValue(targets) is null or [])
                result.AddError("A forecast needs --target and --time.");
            else if (result.GetValue(targets)!.Length > 1)
                result.AddError(
                    "A forecast has one target. If the table has one column per series, reshape it to one row per series and time, as pandas.melt does, and pass the new column as --series."
                );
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

    /// <summary>Returns the forecast that the options describe, or null if they ask for a search.</summary>
    public ForecastTemplate? Read(
        CliSession session,
        DatasetManifest dataset,
        string target,
        string? time
    ) =>
        session.Get(_horizon) is { } horizon
            ? new ForecastTemplate(target, time!, horizon)
            {
                Series = AutoCommand.ColumnsOf(session.Get(_series) ?? [], dataset),
                Known = AutoCommand.ColumnsOf(session.Get(_known) ?? [], dataset),
            }
            : null;

    /// <summary>Trains the forecast, and returns the exit code.</summary>
    /// <param name="save">The file for the configuration. It is written first, so that a rejected table's settings can be added to it.</param>
    public static async Task<int> TrainAsync(CliSession session, string configuration, string? save)
    {
        if (save is not null)
            await File.WriteAllTextAsync(save, configuration, session.Stopping);
        if (!session.Json)
        {
            session.Line(
                "Training a forecast, which compares a fixed set of methods and does not depend on --budget. You can pass its configuration to oml train:"
            );
            foreach (var line in configuration.TrimEnd().Split('\n'))
                session.Line($"  {line}");
        }

        var run = await session.Client.Runs.SubmitAsync(
            configuration,
            new RunSubmitOptions(),
            null,
            session.Stopping
        );
        var code = await TrainCommand.FollowAsync(session, run);
        if (code == ExitCodes.Done && !session.Json)
            session.Line(
                $"Get forecasts for a file of future rows with: oml predict {run.Spec.Model} --file rows.csv"
            );
        return code;
    }
}
