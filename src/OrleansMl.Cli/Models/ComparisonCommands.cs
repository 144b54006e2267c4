using System.CommandLine;
using System.Globalization;
using OrleansMl.Cli.Effects;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model compare</c> and <c>oml model promote</c>.</summary>
internal static class ComparisonCommands
{
    public static Command Compare()
    {
        var command = new Command(
            "compare",
            "Score a version and the champion on the same rows, and test whether the difference is significant."
        ).Examples(
            "oml model compare churn",
            "oml model compare churn@8 --against churn@5 --slice region --slice 'new=months < 3'"
        );
        var comparison = AddComparison(command);
        return command.Shows(
            async session =>
                (
                    await TaskRunner.RunAsync(session, "evaluate", "comparing", comparison(session))
                ).ResultAs<ModelComparison>(),
            (session, result) =>
            {
                ComparisonText.Show(session, result);
                if (result.Against is null)
                    session.Line(
                        "there is no other version to compare with; name one with --against"
                    );
            }
        );
    }

    public static Command Promote()
    {
        var command = new Command(
            "promote",
            "Make a version the champion if it passes a comparison with the current one. Exit with code 1 if it is not promoted."
        ).Examples(
            "oml model promote churn",
            "oml model promote churn@8 --if any --when 'roc_auc >= 0.8'",
            "oml model promote churn --canary 0.1,0.5,1 --hold 10m --detach"
        );
        var comparison = AddComparison(command);
        var gates = AddGates(command);
        var canary = AddCanary(command);
        var dryRun = EffectText.AddDryRun(command, "The versions are not compared.");
        var detach = command.Option<bool>(
            "--detach",
            "Print the task's ID and return without waiting."
        );

        return command.Runs(async session =>
        {
            Dictionary<string, object?> keys = new(comparison(session).Concat(gates(session)))
            {
                ["canary"] = canary(session),
            };
            var (name, reference) = ModelReference.Parse($"{keys["model"]}");
            var alias = keys.GetValueOrDefault("alias") as string ?? "champion";
            if (session.Get(dryRun))
            {
                EffectText.ShowDryRun(
                    session,
                    await ModelAliasCommand.PreviewAsync(session, name, reference, alias)
                );
                return ExitCodes.Done;
            }
            if (session.Get(detach))
            {
                await EffectText.ShowAsync(
                    session,
                    ModelAliasCommand.PreviewAsync(session, name, reference, alias)
                );
                var submitted = await TaskRunner.SubmitAsync(session, "promote", keys);
                session.Result(submitted, submitted.Id);
                return ExitCodes.Done;
            }

            var task = await TaskRunner.RunAsync(session, "promote", "promoting", keys);
            var result = task.ResultAs<PromotedVersion>();
            session.Result(result, () => ComparisonText.Show(session, result));
            return result.IsPromoted ? ExitCodes.Done : ExitCodes.Failed;
        });
    }

    private static Func<CliSession, Dictionary<string, object?>> AddComparison(Command command)
    {
        var model = command.Argument<string>(
            "MODEL",
            "NAME@VERSION or NAME@ALIAS. A name alone means the latest version."
        );
        var against = command.Option<string?>(
            "--against MODEL",
            "The version to compare with, as NAME@VERSION or NAME@ALIAS. Default: the champion."
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "The labeled dataset on which both versions are scored. Default: the training dataset."
        );
        var split = command.Option<string?>(
            "--split SPLIT",
            "The rows to score: test (default), validation, train, all, or new for those that were appended after both versions were trained."
        );
        split.AcceptOnlyFromAmong("test", "validation", "train", "all", "new");
        var slices = command.Option<string[]>(
            "--slice SLICE",
            "Also compare on a subset of the rows: COLUMN for each of its values, or NAME=CONDITION in SQL. You can repeat this option."
        );

        return session =>
        {
            var (name, reference) = ModelReference.Parse(session.Get(model));
            return new()
            {
                ["model"] = $"{name}@{reference ?? "latest"}",
                ["against"] = session.Get(against),
                ["dataset"] = session.Get(dataset),
                ["split"] = session.Get(split),
                ["slices"] = session.Get(slices) is [_, ..] given ? ReadSlices(given) : null,
            };
        };
    }

    private static Func<CliSession, Dictionary<string, object?>> AddGates(Command command)
    {
        var requirement = command.Option<string?>(
            "--if RESULT",
            "What the comparison must show: better (overall and on every slice), no_regression (not clearly worse) or any (no comparison). Default: no_regression for an update with 'rows: new', otherwise better."
        );
        requirement.AcceptOnlyFromAmong("better", "no_regression", "any");
        var when = command.Option<string[]>(
            "--when RULE",
            "A rule that the version's metrics, warnings or report must also meet, such as 'roc_auc >= 0.8'. You can repeat this option."
        );
        var latency = command.Option<double?>(
            "--latency-p99-ms MS",
            "The highest acceptable p99 latency of single-row requests."
        );
        var forwardOnly = command.Option<bool>(
            "--forward-only",
            "Promote only a newer version that is compatible with existing callers."
        );
        var expected = command.Option<int?>(
            "--expected VERSION",
            "Promote only if the alias still points at this version. Pass 0 if it must not exist yet."
        );
        var alias = command.Option<string?>(
            "--alias ALIAS",
            "The alias to move, and to compare with. Default: champion."
        );

        return session =>
            new()
            {
                ["if"] = session.Get(requirement),
                ["when"] = session.Get(when) is [_, ..] rules ? rules : null,
                ["latency_p99_ms"] = session.Get(latency),
                ["forward_only"] = session.Get(forwardOnly) ? true : null,
                ["alias"] = session.Get(alias),
                ["expected"] = session.Get(expected),
            };
    }

    private static Func<CliSession, Dictionary<string, object?>?> AddCanary(Command command)
    {
        var steps = command.Option<string?>(
            "--canary FRACTIONS",
            "Shift the traffic in these steps, such as 0.1,0.5,1, and roll back if errors or latency grow."
        );
        var hold = command.Option<string?>(
            "--hold DURATION",
            "The shortest duration of a canary step. Default: 10m."
        );
        var requests = command.Option<long?>(
            "--min-requests N",
            "The number of requests that the canary serves in each step. Default: 200."
        );
        var drop = command.Option<double?>(
            "--max-quality-drop DROP",
            "Also roll the canary back if its outcomes are worse by more than this. Default: outcomes decide nothing."
        );
        var metric = command.Option<string?>(
            "--quality-metric METRIC",
            "The metric that --max-quality-drop limits, such as accuracy. Default: the task's main metric."
        );
        var feedback = command.Option<long?>(
            "--min-feedback N",
            "The fewest outcomes of each version that a canary step waits for. Default: 100."
        );
        command.Validates(result =>
        {
            if (
                result.GetResult(steps) is null
                && (result.GetResult(hold) ?? result.GetResult(requests)) is not null
            )
                result.AddError("--hold and --min-requests require --canary.");
            if (result.GetResult(steps) is null && result.GetResult(drop) is not null)
                result.AddError("--max-quality-drop requires --canary.");
            if (
                result.GetResult(drop) is null
                && (result.GetResult(metric) ?? result.GetResult(feedback)) is not null
            )
                result.AddError("--quality-metric and --min-feedback require --max-quality-drop.");
        });

        return session =>
            session.Get(steps) is { } fractions
                ? TaskRunner.WithoutNulls(
                    new()
                    {
                        ["steps"] = Array.ConvertAll(fractions.Split(','), ReadFraction),
                        ["hold"] = session.Get(hold),
                        ["min_requests"] = session.Get(requests),
                        ["max_quality_drop"] = session.Get(drop),
                        ["quality_metric"] = session.Get(metric),
                        ["min_feedback"] = session.Get(feedback),
                    }
                )
                : null;
    }

    private static double ReadFraction(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var fraction)
        && fraction is > 0 and <= 1
            ? fraction
            : throw new InvalidInputException(
                $"--canary: expected fractions above 0 and at most 1, such as 0.1,0.5,1, got '{text}'."
            );

    private static Dictionary<string, string> ReadSlices(string[] texts)
    {
        Dictionary<string, string> slices = [];
        foreach (var text in texts)
        {
            var parts = text.Split('=', 2, StringSplitOptions.TrimEntries);
            // Otherwise a condition without a name, such as 'age >= 65', would be split at its operator.
            if (parts[0].AsSpan().ContainsAny("<>!") || parts.Contains("", StringComparer.Ordinal))
                throw new InvalidInputException(
                    $"--slice: expected COLUMN or NAME=CONDITION, such as 'old=age >= 65', got '{text}'."
                );
            if (!slices.TryAdd(parts[0], parts[^1]))
                throw new InvalidInputException($"--slice: the name '{parts[0]}' is used twice.");
        }
        return slices;
    }
}
