using System.CommandLine;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Erasure;

/// <summary><c>oml erasure</c>.</summary>
internal static class ErasureCommand
{
    private const string Example = "oml erasure create --column customer_id C-204817";

    public static Command Build() =>
        new Command(
            "erasure",
            "Erase a person's data everywhere, and keep it out of later imports."
        )
        {
            Create(),
            Apply(),
            List(),
            Show(),
            Export(),
            Revoke(),
        }.Examples($"{Example} --dry-run", $"{Example} --retrain --delete-models");

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Permanently erase the rows with some identifiers, and everything that holds them."
        ).Examples(
            $"{Example} --dry-run",
            "oml erasure create --column email --file requests.txt --project shop"
        );
        var values = command.Argument<string[]>(
            "VALUE",
            "The identifiers to erase.",
            arity: ArgumentArity.ZeroOrMore
        );
        var columns = command.Option<string[]>(
            "--column NAME",
            "The identifier's column. Repeat the option if tables use different names."
        );
        columns.Required = true;
        var file = command.Option<string?>(
            "--file FILE",
            "A file with one identifier per line, which keeps them out of your shell's history. Use '-' to read standard input."
        );
        var encoding = TextFiles.AddEncodingOption(command);
        var project = command.Option<string?>(
            "--project NAME",
            "The project to search. Default: all projects."
        );
        var match = command.Option<ErasureMatch>(
            "--match WHERE",
            "Where to erase: columns, everywhere, or auto (default), which erases email addresses everywhere, and lists the other matches of distinctive values."
        );
        var id = command.Option<string?>(
            "--id ID",
            "An ID for the erasure, such as a ticket number."
        );
        var options = AddOptions(command);

        return command.Runs(async session =>
        {
            // A mistyped --dry-run must not become a value to erase.
            if (
                session
                    .Get(values)
                    .FirstOrDefault(value => value is ['-', not (>= '0' and <= '9'), ..]) is
                { } unknown
            )
                throw new InvalidInputException(
                    $"Unknown option '{unknown}'. Pass an identifier that begins with '-' in --file."
                );

            var lines = session.Get(file) is { } path
                ? await TextFiles.ReadAsync(session, path, session.Get(encoding))
                : "";
            var receipt = await EraseAsync(
                session,
                options(session) with
                {
                    Id = session.Get(id),
                    Columns = session.Get(columns),
                    Project = session.Get(project),
                    Match = session.Get(match),
                    Values =
                    [
                        .. session.Get(values),
                        .. lines.Split(
                            '\n',
                            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
                        ),
                    ],
                }
            );

            session.Result(receipt, () => ErasureText.Show(session, receipt));
            return ExitCodeOf([receipt]);
        });
    }

    private static Command Apply()
    {
        var command = new Command(
            "apply",
            "Apply an erasure again and update its receipt, or apply exported erasures to a restored backup."
        ).Examples(
            "oml erasure apply ticket-481 --retrain --delete-models",
            "oml erasure apply --file erasures.json"
        );
        var id = command.Argument<string?>(
            "ERASURE",
            "The erasure's ID. With --file, the default is all erasures in the file.",
            arity: ArgumentArity.ZeroOrOne
        );
        var file = command.Option<string?>("--file FILE", "A file from 'oml erasure export'.");
        var match = command.Option<ErasureMatch>(
            "--match WHERE",
            "With everywhere, also erase the matches outside the named columns that the receipt lists."
        );
        var options = AddOptions(command);

        return command.Runs(async session =>
        {
            List<ErasureReceipt> receipts = [];
            foreach (
                var record in await FindRecordsAsync(session, session.Get(id), session.Get(file))
            )
                receipts.Add(
                    await EraseAsync(
                        session,
                        options(session) with
                        {
                            Record = record,
                            Match = session.Get(match),
                        }
                    )
                );

            session.Result(receipts, () =>
                receipts.ForEach(receipt => ErasureText.Show(session, receipt))
            );
            return ExitCodeOf(receipts);
        });
    }

    private static Command List() =>
        new Command("list", "List the erasures whose values are suppressed, oldest first.")
            .Examples("oml erasure list")
            .Runs(async session =>
            {
                var records = await session.Client.Erasures.ListAsync(session.Stopping);
                session.List(
                    records
                        .Select(record => new
                        {
                            record.Id,
                            record.Project,
                            record.Columns,
                        })
                        .ToList(),
                    ("erasure", each => each.Id),
                    ("project", each => each.Project ?? "all"),
                    ("columns", each => string.Join(", ", each.Columns))
                );
            });

    private static Command Show()
    {
        var command = new Command(
            "show",
            "Show an erasure's receipt. Exits with 1 unless it is complete."
        ).Examples("oml erasure show ticket-481");
        var id = command.Argument<string>("ERASURE", "The erasure's ID.");
        return command.Runs(async session =>
        {
            var receipt = await session.Client.Erasures.GetAsync(session.Get(id), session.Stopping);
            session.Result(receipt, () => ErasureText.Show(session, receipt));
            return ExitCodeOf([receipt]);
        });
    }

    private static Command Export()
    {
        var command = new Command(
            "export",
            "Save the keyed hashes of all erasures, to apply them after restoring a backup."
        ).Examples("oml erasure export erasures.json");
        var file = command.Argument<string>(
            "FILE",
            "The file to write. If it exists, the erasures in it are kept."
        );

        return command.Runs(async session =>
        {
            var path = session.Get(file);
            OutputFile.RequireFolder(path);
            var count = await ErasureFile.AddAsync(
                session,
                path,
                await session.Client.Erasures.ListAsync(session.Stopping)
            );
            session.Result(
                new { file = path, erasures = count },
                $"{path} holds {Plurals.Count(count, "erasure")}"
            );
        });
    }

    private static Command Revoke()
    {
        var command = new Command(
            "revoke",
            "Delete an erasure's hashes and receipts, so that its values can be imported again."
        ).Examples("oml erasure revoke ticket-481");
        var id = command.Argument<string>("ERASURE", "The erasure's ID.");

        return command.Runs(async session =>
        {
            await session.Client.Erasures.RevokeAsync(session.Get(id), session.Stopping);
            session.Result(
                new { revoked = true },
                $"revoked erasure {session.Get(id)}; remove it from your exported files too"
            );
        });
    }

    private static Func<CliSession, ErasureRequest> AddOptions(Command command)
    {
        var dryRun = command.Option<bool>(
            "--dry-run",
            "List what would be erased, and change nothing."
        );
        var retrain = command.Option<bool>(
            "--retrain",
            "Retrain the affected model versions that have an alias or serve by default, and promote their replacements."
        );
        var delete = command.Option<bool>(
            "--delete-models",
            "Permanently delete the affected model versions that are not in use."
        );
        var retired = command.Option<string[]>(
            "--retired-silo NAME",
            "A stopped silo that will not return, so that the erasure does not wait for it. Repeatable."
        );
        var unrelated = command.Option<string[]>(
            "--unrelated NAME",
            "A resource that the receipt lists, but whose matches are not the person's. Repeatable."
        );
        return session =>
            new()
            {
                DryRun = session.Get(dryRun),
                Retrain = session.Get(retrain),
                DeleteModels = session.Get(delete),
                RetiredSilos = session.Get(retired) is [_, ..] silos ? silos : null,
                Unrelated = session.Get(unrelated) is [_, ..] names ? names : null,
            };
    }

    private static async Task<List<ErasureRecord>> FindRecordsAsync(
        CliSession session,
        string? id,
        string? file
    )
    {
        if (id is null && file is null)
            throw new InvalidInputException("Expected an erasure's ID or --file, got neither.");

        var erasures = session.Client.Erasures;
        var wanted = file is null ? (await erasures.GetAsync(id!, session.Stopping)).RecordId : id;
        var records = file is null
            ? await erasures.ListAsync(session.Stopping)
            : await ErasureFile.ReadAsync(session, file);
        return
            records.Where(record => (wanted ?? record.Id) == record.Id).ToList()
                is { Count: > 0 } found
            ? found
            : throw new InvalidInputException(
                file is null
                    ? $"'{id}' was a dry run. Repeat its command without --dry-run."
                    : $"{file} holds no matching erasure."
            );
    }

    private static async Task<ErasureReceipt> EraseAsync(CliSession session, ErasureRequest request)
    {
        var submitted = await session.Client.Erasures.SubmitAsync(request, session.Stopping);
        if (!session.Json)
            session.Note(
                $"running as task {submitted.Id}, which continues if you interrupt this command"
            );

        // The task of a finished erasure may have expired.
        if (submitted.FinishedAt is null)
            await WorkFollower.ShowProgressAsync(session, submitted.Id, session.Note);
        return await session.Client.Erasures.WaitAsync(submitted.Id, session.Stopping);
    }

    private static int ExitCodeOf(List<ErasureReceipt> receipts) =>
        receipts.TrueForAll(receipt => receipt.IsDryRun || receipt.IsComplete)
            ? ExitCodes.Done
            : ExitCodes.Failed;
}
