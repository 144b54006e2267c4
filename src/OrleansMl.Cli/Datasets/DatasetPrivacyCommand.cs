using System.CommandLine;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Cli.Datasets;

/// <summary><c>oml dataset privacy</c>.</summary>
internal static class DatasetPrivacyCommand
{
    private const int MaxShownValues = 6;

    public static Command Build()
    {
        var command = new Command(
            "privacy",
            "Make a dataset private, or show its privacy budget. Training on a private dataset requires differential privacy."
        ).Examples(
            "oml dataset privacy patients --epsilon 8",
            "oml dataset privacy patients --set policy.yaml",
            "oml dataset privacy patients"
        );
        var dataset = command.Argument<string>(
            "DATASET",
            "The dataset's name. You can set a privacy budget before you import the dataset."
        );
        var file = command.Option<string?>(
            "--set FILE",
            "A file that sets the privacy budget. The file also declares the range or the possible values of each column. These declarations are treated as public knowledge. '-' reads standard input."
        );
        var epsilon = command.Option<double?>(
            "--epsilon",
            "The total epsilon budget for all training runs on the dataset."
        );
        var delta = command.Option<double?>(
            "--delta",
            "The total delta budget for all training runs on the dataset. Default: the current delta budget, or 0.0001 if there is none."
        );
        var rows = command.Option<long?>(
            "--rows",
            "The approximate number of training rows. The row count is treated as public: differential privacy does not protect it. Default: the number already stored in the dataset's privacy policy. If there is none, the actual row count is used, rounded to one significant digit."
        );
        var lift = command.Option<bool>(
            "--lift",
            "Make the dataset non-private, so that its rows can be read again. The privacy budget already spent is not reset."
        );
        return command.Runs(async session =>
        {
            var name = session.Get(dataset);
            var client = session.Client.Datasets;
            var changes = (session.Get(epsilon), session.Get(delta), session.Get(rows));
            var isChange = session.Get(file) is not null || changes is not (null, null, null);
            if (isChange && session.Get(lift))
                throw new InvalidInputException("--lift cannot be combined with other options.");

            DatasetPrivacy privacy;
            if (session.Get(lift))
                privacy = await client.LiftPrivacyAsync(name, session.Stopping);
            else if (isChange)
                privacy = await client.SetPrivacyAsync(
                    name,
                    Merge(await ReadAsync(session, name, session.Get(file)), changes),
                    session.Stopping
                );
            else
                privacy = await client.GetPrivacyAsync(name, session.Stopping);
            session.Result(privacy, () => Show(session, name, privacy));
        });
    }

    /// <summary>Prints the public view of a version.</summary>
    public static void ShowColumns(
        CliSession session,
        DatasetManifest manifest,
        PrivacyPolicy policy
    )
    {
        session.Line(
            $"{manifest.Id}: private, about {TextFormat.Count(manifest.Rows)} training rows"
        );
        session.Table(
            ["column", "kind", "shape", "declared"],
            manifest.Schema.Select(
                IReadOnlyList<string> (column) =>
                    [
                        column.Name,
                        column.Kind.ToString().ToLowerInvariant(),
                        string.Join('×', column.Shape),
                        Describe(policy.Columns.GetValueOrDefault(column.Name)),
                    ]
            )
        );
    }

    /// <summary>Returns the policy in a file, else the dataset's current one; null if there is none.</summary>
    private static async Task<PrivacyPolicy?> ReadAsync(
        CliSession session,
        string name,
        string? path
    )
    {
        if (path is not null)
            return PrivacyPolicies.Parse(await TextFiles.ReadAsync(session, path));

        try
        {
            return (await session.Client.Datasets.GetPrivacyAsync(name, session.Stopping)).Policy;
        }
        catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.NotFound)
        {
            return null;
        }
    }

    private static PrivacyPolicy Merge(
        PrivacyPolicy? policy,
        (double? Epsilon, double? Delta, long? Rows) changes
    )
    {
        policy ??= new PrivacyPolicy
        {
            Epsilon = changes.Epsilon
                ?? throw new InvalidInputException(
                    "The dataset has no privacy budget yet; add --epsilon."
                ),
        };
        policy = policy with
        {
            Epsilon = changes.Epsilon ?? policy.Epsilon,
            Delta = changes.Delta ?? policy.Delta,
            Rows = changes.Rows ?? policy.Rows,
        };
        PrivacyPolicies.Check(policy, schema: null);
        return policy;
    }

    private static void Show(CliSession session, string name, DatasetPrivacy privacy)
    {
        var policy = privacy.Policy;
        session.Line($"{name} is {(privacy.IsPrivate ? "private" : "no longer private")}");
        session.Line($"epsilon: {privacy.SpentEpsilon} of {policy.Epsilon} spent");
        session.Line(
            $"delta: {privacy.SpentDelta:0.##########} of {policy.Delta:0.##########} spent"
        );
        if (privacy.IsPrivate && policy.Rows is { } rows)
            session.Line(
                $"public: the schema, about {TextFormat.Count(rows)} training rows, and the declarations of {Plurals.Count(policy.Columns.Count, "column")}"
            );
        if (privacy.Charges.Count == 0)
            return;

        session.Table(
            ["run", "version", "epsilon", "delta", "by", "charged"],
            privacy.Charges.Select(
                IReadOnlyList<string> (charge) =>
                    [
                        charge.Run,
                        $"{charge.Version}",
                        $"{charge.Epsilon}",
                        $"{charge.Delta:0.##########}",
                        charge.By,
                        TextFormat.Time(charge.At),
                    ]
            )
        );
    }

    private static string Describe(PublicColumn? column) =>
        column switch
        {
            null => "",
            { Values.Count: > MaxShownValues } =>
                $"{string.Join(", ", column.Values.Take(MaxShownValues))}, …",
            { Values.Count: > 0 } => string.Join(", ", column.Values),
            { From: not null } => $"{column.From} to {column.To}",
            _ => $"{column.Min} to {column.Max}",
        };
}
