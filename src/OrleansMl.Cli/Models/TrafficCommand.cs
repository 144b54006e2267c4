using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cli.Models;

internal static class TrafficCommand
{
    public static Command Build() =>
        new Command(
            "traffic",
            "Split a model's traffic between versions and compare them. Advance, promote or roll back a canary."
        )
        {
            Show(),
            Set(),
            Compare(),
            Move(
                "advance",
                "Advance the canary rollout to its next traffic percentage.",
                CanaryAction.Advance
            ),
            Move(
                "promote",
                "Route all traffic to the canary version and point the rollout's alias (such as champion) at that version.",
                CanaryAction.Promote
            ),
            Move(
                "rollback",
                "Route all traffic back to the version served before the canary.",
                CanaryAction.RollBack
            ),
        }.Examples(
            "oml model traffic show fashion",
            "oml model traffic set fashion --split champion=9 --split 7=1"
        );

    private static Command Show()
    {
        var command = new Command(
            "show",
            "Show per-version statistics, shadow results, the canary's status and past decisions."
        );
        var model = Model(command);
        command.Examples("oml model traffic show fashion");
        return command.Shows(
            session => session.Client.Models.GetTrafficAsync(session.Get(model), session.Stopping),
            TrafficText.Show
        );
    }

    private static Command Set()
    {
        var command = new Command(
            "set",
            "Replace only the traffic section of the model's serving policy. The new traffic settings take effect after all serving silos have loaded the required model versions."
        );
        var model = Model(command);
        var split = command.Option<string[]>(
            "--split REF=WEIGHT",
            "A version or alias and its traffic weight. This option does not change the traffic settings 'outcome', 'feedbackWindowSeconds' and 'aliases'. You can repeat this option."
        );
        var outcome = command.Option<string?>(
            "--outcome KIND",
            "The type of outcome that you report as feedback on predictions: 'binary' (0 or 1) or 'number'. Higher values count as better. Requires --split."
        );
        outcome.AcceptOnlyFromAmong("binary", "number");
        var file = command.Option<string?>(
            "--file FILE",
            "A JSON file of the form {\"traffic\": {…}}, such as examples/serving/serving-canary.json. '-' reads standard input."
        );
        var none = command.Option<bool>(
            "--none",
            "End any split, canary, bandit or shadow. Monitoring continues. Requests then go to the version with the alias 'champion', or to the latest version if there is no champion."
        );
        var force = command.Option<bool>(
            "--force",
            "Apply the change even if a serving silo can't load a version."
        );
        var expected = command.Option<long?>(
            "--expected REVISION",
            "Apply the change only if the serving policy still has this revision; otherwise exit with code 4."
        );
        command.Examples(
            "oml model traffic set fashion --split champion=9 --split 7=1",
            "oml model traffic set fashion --file canary.json",
            "oml model traffic set fashion --none"
        );
        command.Validates(result =>
        {
            var given =
                (result.GetValue(split) is { Length: > 0 } ? 1 : 0)
                + (result.GetValue(file) is null ? 0 : 1)
                + (result.GetValue(none) ? 1 : 0);
            if (given != 1)
                result.AddError("specify exactly one of --split, --file or --none.");
            else if (
                result.GetValue(outcome) is not null
                && result.GetValue(split) is not { Length: > 0 }
            )
                result.AddError(
                    "--outcome requires --split. If you use --file, set 'traffic.outcome' in that file instead."
                );
        });
        return command.Runs(async session =>
        {
            var name = session.Get(model);
            var traffic =
                session.Get(file) is { } path
                    ? (await PolicyFile.ReadAsync(session, path)).Policy.Traffic
                        ?? throw new InvalidInputException($"'{path}' has no section 'traffic'.")
                : session.Get(none) ? null
                : new TrafficPolicy { Split = [.. session.Get(split).Select(Share)] };
            // A concurrent change to another section causes exit code 4 instead of being overwritten.
            var now = await session.Client.Models.GetServingAsync(name, session.Stopping);
            if (traffic is not null && session.Get(file) is null)
            {
                var current = now.Policy.Traffic ?? traffic;
                traffic = traffic with
                {
                    Aliases = current.Aliases,
                    FeedbackWindowSeconds = current.FeedbackWindowSeconds,
                    Outcome = session.Get(outcome) is { } kind
                        ? Enum.Parse<OutcomeKind>(kind, ignoreCase: true)
                        : current.Outcome,
                };
            }

            // Quality monitoring still uses the feedback window and the aliases.
            if (traffic is null && now.Policy is { Watch.Quality: not null, Traffic: { } kept })
                traffic = kept with { Split = [], Canary = null, Bandit = null, Shadow = null };

            var set = await session.Client.Models.SetServingAsync(
                name,
                now.Policy with
                {
                    Traffic = traffic,
                },
                session.Get(expected) ?? now.Revision,
                session.Get(force),
                session.Stopping
            );
            session.Result(set, $"{name}: revision {set.Revision}");
            if (session.Get(none) && traffic is not null)
                session.Note(
                    "note: requests now go to the champion, or to the latest version if there is no champion. Predictions still get IDs, because quality monitoring needs them."
                );
        });
    }

    private static Command Compare()
    {
        var command = new Command("compare", "Compare two versions with significance tests.");
        var model = Model(command);
        var baseline = command.Option<string?>(
            "--baseline REF",
            "The baseline: a version number, an alias or 'latest'."
        );
        var candidate = command.Option<string?>(
            "--candidate REF",
            "The candidate: a version number, an alias or 'latest'."
        );
        var confidence = command.Option(
            "--confidence",
            "Confidence level, 0.5 to 0.9999.",
            otherwise: 0.95
        );
        var experiment = command.Option<long?>(
            "--experiment N",
            "The number of the current experiment or of one of the last 10 that ended. Default: the current experiment, or the last one that ended if traffic is no longer divided between versions."
        );
        command.Examples("oml model traffic compare fashion --baseline 6 --candidate 7");
        return command.Runs(async session =>
        {
            var name = session.Get(model);
            var first = await ResolveAsync(session, name, session.Get(baseline));
            var second = await ResolveAsync(session, name, session.Get(candidate));
            var models = session.Client.Models;
            var level = session.Get(confidence);
            var comparison = session.Get(experiment) is { } number
                ? await models.CompareTrafficExperimentAsync(
                    name,
                    number,
                    first,
                    second,
                    level,
                    session.Stopping
                )
                : await models.CompareTrafficAsync(name, first, second, level, session.Stopping);
            session.Result(comparison, () => TrafficText.Show(session, comparison));
        });
    }

    private static async Task<int?> ResolveAsync(
        CliSession session,
        string model,
        string? reference
    )
    {
        if (reference is null)
            return null;
        if (int.TryParse(reference, CultureInfo.InvariantCulture, out var number))
            return number;

        var found = await session.Client.Models.GetVersionAsync(model, reference, session.Stopping);
        return found.Id.Version;
    }

    private static Command Move(string name, string description, CanaryAction action)
    {
        var command = new Command(name, description);
        var model = Model(command);
        var reason = command.Option<string?>(
            "--reason",
            "The reason for this action. The reason is recorded in the history of the model's aliases."
        );
        var expected = command.Option<int?>(
            "--expected VERSION",
            "Act only if the canary still rolls out this version; otherwise exit with code 4."
        );
        var experiment = command.Option<long?>(
            "--expected-experiment N",
            "Act only if this is still the experiment, which changes with the traffic policy."
        );
        var step = command.Option<int?>(
            "--expected-step INDEX",
            "Act only if the canary is still at this step. The first is 0."
        );
        command.Examples($"oml model traffic {name} fashion --reason 'looks fine'");
        return command.Shows(
            session =>
                session.Client.Models.MoveCanaryAsync(
                    session.Get(model),
                    new CanaryActionRequest
                    {
                        Action = action,
                        Reason = session.Get(reason),
                        Expected = session.Get(expected),
                        ExpectedExperiment = session.Get(experiment),
                        ExpectedStep = session.Get(step),
                    },
                    session.Stopping
                ),
            TrafficText.Show
        );
    }

    private static Argument<string> Model(Command command) =>
        command.Argument<string>("MODEL", "The model's name.");

    private static TrafficShare Share(string text)
    {
        var at = text.LastIndexOf('=');
        return
            at > 0
            && double.TryParse(
                text.AsSpan(at + 1),
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var weight
            )
            ? new TrafficShare { Version = text[..at], Weight = weight }
            : throw new InvalidInputException(
                $"'{text}' is not a valid --split value: expected a version or alias and its weight, for example champion=9."
            );
    }
}
