using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Cli.Training;

internal static class TrainCommand
{
    /// <summary>Builds the shortcut <c>oml train</c>.</summary>
    public static Command Build() => Build("oml", "train");

    public static Command Build(string parent, string name)
    {
        var command = new Command(
            name,
            "Submit a training run, or validate or generate its configuration."
        );
        var config = command.Argument<string?>(
            "CONFIG",
            "The training configuration as a YAML file. Use - to read standard input.",
            arity: ArgumentArity.ZeroOrOne
        );
        var follow = command.Option<bool>(
            "--follow",
            "Watch the run until it ends. Exit with code 1 if the run does not succeed."
        );
        follow.Aliases.Add("-f");
        var id = command.Option<string?>(
            "--run-id ID",
            "Run ID; reusing an ID with the same configuration returns the same run. Default: a new ID."
        );
        var priority = command.Option<int>(
            "--priority",
            "Queue priority, -100 to 100; higher values get a slot sooner."
        );
        var reuse = command.Option<bool>(
            "--reuse",
            "If an earlier run has the same configuration and data, reuse that run instead of training again."
        );
        var check = command.Option<bool>(
            "--check",
            "Show the resolved configuration, but do not train. The output lists columns, types, rows and the settings derived from the data."
        );
        var sanity = command.Option<bool>(
            "--sanity",
            "Before training, check that the model can overfit a few rows, and fail the run if it cannot. The check helps distinguish configuration errors from data problems. Implies --follow."
        );
        var template = command.Option<string?>(
            "--template DATASET",
            "Generate and print a configuration for this dataset, but do not train. Requires --target."
        );
        var target = command.Option<string[]>(
            "--target COLUMN",
            "A column to predict. Applies only with --template. You can repeat this option."
        );
        var line = $"{parent} {name}";
        command.Examples(
            $"{line} --template iris --target species > iris.yaml",
            $"{line} iris.yaml --check",
            $"{line} iris.yaml --follow",
            $"{line} iris.yaml --sanity",
            $"{line} churn.yaml --run-id churn-2026-03 --json",
            $"sed 's/seed: 1/seed: 2/' churn.yaml | {line} -"
        );
        command.Validates(result =>
        {
            if (
                result.GetValue(sanity)
                && (
                    result.GetValue(check)
                    || result.GetValue(reuse)
                    || result.GetValue(template) is not null
                )
            )
                result.AddError(
                    "--sanity starts a new run, so it cannot be combined with --check, --reuse or --template."
                );

            var hasConfig = result.GetValue(config) is not null;
            if (result.GetValue(template) is null)
            {
                if (!hasConfig)
                    result.AddError(
                        "Specify a training configuration file; 'oml train --template DATASET --target COLUMN' generates one."
                    );
                if (result.GetValue(target) is { Length: > 0 })
                    result.AddError(
                        "--target requires --template. If you train from a configuration file, list the target columns under 'output_features' instead."
                    );
            }
            else if (hasConfig || result.GetValue(check) || result.GetValue(follow))
            {
                result.AddError(
                    "--template only prints a configuration and does not train. Save the output to a file, then pass the file to 'oml train'."
                );
            }
        });
        return command.Runs(async session =>
        {
            if (session.Get(template) is { } dataset)
                return await PrintTemplateAsync(session, dataset, session.Get(target) ?? []);

            var yaml = await TextFiles.ReadAsync(session, session.Get(config)!);
            if (session.Get(check))
                return await CheckAsync(session, yaml);

            var run = await session.Client.Runs.SubmitAsync(
                yaml,
                new RunSubmitOptions
                {
                    Priority = session.Get(priority),
                    Reuse = session.Get(reuse),
                    Sanity = session.Get(sanity),
                },
                session.Get(id) is { } given ? new TrainingRunId(given) : null,
                session.Stopping
            );
            if (session.Get(follow) || session.Get(sanity))
                return await FollowAsync(session, run);
            session.Result(run, () => ShowSubmitted(session, run));
            return ExitCodes.Done;
        });
    }

    /// <summary>Names a submitted run, and follows it until it ends.</summary>
    public static Task<int> FollowAsync(CliSession session, TrainingRunSnapshot run)
    {
        if (!session.Json)
        {
            session.Line($"run {run.Id} on {run.Spec.Dataset} for model {run.Spec.Model}");
            RunText.Notes(session, run.Notes);
        }
        return RunFollower.FollowAsync(session, run.Id, eachEvent: false, reported: run.Notes);
    }

    private static async Task<int> PrintTemplateAsync(
        CliSession session,
        string dataset,
        string[] targets
    )
    {
        var written = await session.Client.Runs.GetTemplateAsync(
            dataset,
            targets,
            session.Stopping
        );
        session.Result(new { configuration = written }, () =>
            session.Environment.Out.Write(written)
        );
        return ExitCodes.Done;
    }

    private static async Task<int> CheckAsync(CliSession session, string yaml)
    {
        var found = await session.Client.Runs.CheckAsync(yaml, session.Stopping);
        session.Result(found, () => CheckText.Show(session, found));
        var promotion = TrainingConfigParser.TryParse(yaml, out var parsed, out _)
            ? parsed.Promotion
            : null;
        await EffectText.ShowAsync(
            session,
            EffectText.PreviewNextAsync(session, found.Model, promotion?.Alias)
        );
        return ExitCodes.Done;
    }

    private static void ShowSubmitted(CliSession session, TrainingRunSnapshot run)
    {
        session.Line($"{RunText.Status(run)}, on {run.Spec.Dataset} for model {run.Spec.Model}");
        RunText.Waiting(session, run);
        RunText.Notes(session, run.Notes);
        session.Line($"watch it with: oml run watch {run.Id}");
    }
}
