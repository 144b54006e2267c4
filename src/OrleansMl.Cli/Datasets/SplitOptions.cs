using System.CommandLine;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cli.Datasets;

/// <summary>Options for splitting rows. If none is given, the gateway chooses the policy.</summary>
internal static class SplitOptions
{
    /// <summary>Adds the split options to a command, and returns a function that reads their values.</summary>
    public static Func<CliSession, SplitPolicy?> AddTo(Command command)
    {
        var kind = command.Option<string?>(
            "--split-by hash|random|file-name|COLUMN",
            "How rows are assigned to splits. 'hash' (the default) assigns each row by a hash of its contents. 'random' assigns rows at random. Both use a seed. 'file-name' takes the split from the word train, validation, dev or test in each file's name. If you pass a column name, each row's split is read from that column."
        );
        var seed = command.Option<long?>("--seed", "Seed of the split.");
        var validation = command.Option<double?>(
            "--validation",
            "Fraction of rows in the validation split."
        );
        var test = command.Option<double?>(
            "--test",
            "Fraction of rows in the test split. Ignored if the imported files already define a test split."
        );
        var stratify = command.Option<string?>(
            "--stratify COLUMN",
            "Column to stratify the splits by."
        );
        var key = command.Option<string?>(
            "--split-key COLUMN",
            "Column that identifies each row. A row then keeps its split when its other values change."
        );
        var time = AddTime(command);
        var group = AddGroup(command);
        return session =>
        {
            var by = session.Get(kind);
            if (
                by is null
                && session.Get(seed) is null
                && session.Get(validation) is null
                && session.Get(test) is null
                && session.Get(stratify) is null
                && session.Get(key) is null
                && session.Get(time) is null
                && session.Get(group) is null
            )
                return null;
            var policy = new SplitPolicy();
            return policy with
            {
                Kind = by switch
                {
                    null or "hash" => SplitKind.Hash,
                    "random" => SplitKind.Random,
                    _ => SplitKind.Given,
                },
                Column = by is null or "hash" or "random" or "file-name" ? null : by,
                Seed = session.Get(seed) ?? policy.Seed,
                Validation = session.Get(validation) ?? policy.Validation,
                Test = session.Get(test) ?? policy.Test,
                StratifyBy = session.Get(stratify),
                Key = session.Get(key),
                Time = session.Get(time),
                Group = session.Get(group),
            };
        };
    }

    /// <summary>Adds <c>--time</c> to a command.</summary>
    public static Option<string?> AddTime(Command command) =>
        command.Option<string?>(
            "--time COLUMN",
            "Column with each row's date or time. Rows are split by time, so models are validated on newer rows than they were trained on."
        );

    /// <summary>Adds <c>--group</c> to a command.</summary>
    public static Option<string?> AddGroup(Command command) =>
        command.Option<string?>(
            "--group COLUMN",
            "Column that identifies an entity, such as a customer. All rows of an entity stay in the same split and fold."
        );
}
