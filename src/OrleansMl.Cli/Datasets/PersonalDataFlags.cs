using System.CommandLine;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Cli.Datasets;

/// <summary>The import options for personal data.</summary>
internal static class PersonalDataFlags
{
    /// <summary>Adds the options to a command, and returns the function that applies their values.</summary>
    public static Func<CliSession, DatasetImportOptions, DatasetImportOptions> AddTo(
        Command command
    )
    {
        var flagged = command.Option<string?>(
            "--personal-data ACTION",
            "What to do with every column that looks like personal data: drop, pseudonymize or keep. Default: warn."
        );
        flagged.AcceptOnlyFromAmong("drop", "pseudonymize", "keep");

        var columns = new Dictionary<PersonalDataAction, Option<string[]>>
        {
            [PersonalDataAction.Drop] = command.Option<string[]>(
                "--drop COLUMN",
                "Drop this column from the imported dataset version and all later versions. You can repeat this option."
            ),
            [PersonalDataAction.Pseudonymize] = command.Option<string[]>(
                "--pseudonymize COLUMN",
                "Replace this column's values with keyed hashes, in this and later versions of the dataset. You can repeat this option."
            ),
            [PersonalDataAction.Redact] = command.Option<string[]>(
                "--redact COLUMN",
                "Replace personal data in this text column with placeholders. Later versions of the dataset are redacted too. You can repeat this option."
            ),
            [PersonalDataAction.Keep] = command.Option<string[]>(
                "--keep COLUMN",
                "Store this column unchanged and do not warn about personal data in it. You can repeat this option."
            ),
        };

        return (session, options) =>
        {
            var actions = options.PersonalColumns;
            foreach (var (action, option) in columns)
            foreach (var column in session.Get(option) ?? [])
                actions = PersonalDataPlan.Add(actions, column, action);

            return options with
            {
                PersonalColumns = actions,
                PersonalData = session.Get(flagged) is { } word
                    ? Enum.Parse<PersonalDataAction>(word, ignoreCase: true)
                    : null,
            };
        };
    }
}
