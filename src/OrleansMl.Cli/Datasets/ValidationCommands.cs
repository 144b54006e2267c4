using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Work;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Cli.Datasets;

/// <summary><c>oml dataset expect</c>, <c>validate</c>, <c>block</c> and <c>unblock</c>.</summary>
internal static class ValidationCommands
{
    private const string Kind = "validate";

    public static Command Expect()
    {
        var command = new Command(
            "expect",
            "Infer or set a dataset's expectations, which are the validation rules that new rows must meet."
        ).Examples(
            "oml dataset expect parcels > expected.yaml",
            "oml dataset expect parcels --set expected.yaml"
        );
        var dataset = DatasetCommand.Dataset(command);
        var file = command.Option<string?>(
            "--set FILE",
            "Validate all future imports against the expectations in this file. '-' reads standard input."
        );
        var nothing = command.Option<bool>("--nothing", "Stop validating imports.");
        return command.Runs(async session =>
        {
            var reference = DatasetReference.Parse(session.Get(dataset));
            if (session.Get(file) is null && !session.Get(nothing))
            {
                var text = await session.Client.Datasets.DescribeAsync(
                    reference.Name,
                    reference.Version,
                    session.Stopping
                );
                session.Result(new { expectations = text }, text.TrimEnd());
                return;
            }
            var kept = await session.Client.Datasets.ExpectAsync(
                reference.Name,
                session.Get(file) is { } path ? await TextFiles.ReadAsync(session, path) : null,
                session.Stopping
            );
            session.Result(
                kept,
                kept.Expectations is null
                    ? $"new rows of {kept.Name} are no longer validated"
                    : $"new rows of {kept.Name} are validated from now on"
            );
        });
    }

    public static Command Validate()
    {
        var command = new Command(
            "validate",
            "Compare a dataset version's new rows with the earlier ones. Exit with code 1 if an anomaly would block the version."
        ).Examples(
            "oml dataset validate parcels@2",
            "oml dataset validate march --against parcels"
        );
        var dataset = DatasetCommand.Dataset(command);
        var against = command.Option<string?>(
            "--against DATASET",
            "The dataset version to compare with. Default: the previous version, skipping blocked versions."
        );
        var mark = command.Option<bool>(
            "--mark",
            "Block the dataset version if it fails validation. Otherwise, mark the version as passed."
        );
        return command.Runs(async session =>
        {
            var keys = new Dictionary<string, object>
            {
                ["dataset"] = session.Get(dataset),
                ["mark"] = session.Get(mark),
            };
            if (session.Get(against) is { } other)
                keys["against"] = other;
            var work = await session.Client.Work.SubmitAsync(
                Kind,
                JsonSerializer.Serialize(keys),
                cancellationToken: session.Stopping
            );
            await foreach (var next in session.Client.Work.WatchAsync(work.Id, session.Stopping))
                work = next;
            if (work.Phase is not WorkPhase.Succeeded)
                throw new InvalidInputException(work.Error ?? "the validation was cancelled");
            var report = JsonSerializer.Deserialize<DataReport>(
                work.Result!,
                ResponseJson.Options
            )!;
            session.Result(report, () => DatasetText.Report(session, report));
            return report.IsBlocked ? ExitCodes.Failed : ExitCodes.Done;
        });
    }

    public static Command Block() =>
        SetsVerdict(
            new Command(
                "block",
                "Block a dataset version, so that training and scoring skip it unless you give its number. If later versions inherited its rows, create a version without them."
            ).Examples("oml dataset block parcels@2 --reason 'the scale was broken'"),
            isBlocked: true
        );

    public static Command Unblock() =>
        SetsVerdict(
            new Command(
                "unblock",
                "Unblock a dataset version. The unblocked rows are added back to the dataset's latest version."
            ).Examples("oml dataset unblock parcels@2 --reason 'the parcels were heavy'"),
            isBlocked: false
        );

    private static Command SetsVerdict(Command command, bool isBlocked)
    {
        var dataset = DatasetCommand.Dataset(command);
        var reason = command.Option<string>(
            "--reason WHY",
            "The reason for blocking or unblocking the version. The reason is recorded."
        );
        reason.Required = true;
        return command.Runs(async session =>
        {
            var reference = DatasetReference.Parse(session.Get(dataset));
            var version = reference.Version
                ?? throw new InvalidInputException(
                    $"'{reference.Name}' does not specify a version. Use {reference.Name}@VERSION."
                );
            var datasets = session.Client.Datasets;
            var why = session.Get(reason);
            var updated = isBlocked
                ? await datasets.BlockAsync(reference.Name, version, why, session.Stopping)
                : await datasets.UnblockAsync(reference.Name, version, why, session.Stopping);
            session.Result(
                updated,
                $"{session.Get(dataset)} is {(isBlocked ? "blocked" : "unblocked")}. {updated.Note}".TrimEnd()
            );
        });
    }
}
