using System.CommandLine;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Cli.Operations;

/// <summary>Verifies the stored files, page by page.</summary>
internal static class StorageVerifyCommand
{
    private const int PagesPerNote = 100;

    public static Command Build()
    {
        var command = new Command(
            "verify",
            "Check the hash of every stored file, in the store and on every silo. Exit with code 1 if a file stays damaged."
        );
        var repair = command.Option<bool>("--repair", "Replace damaged copies with an intact one.");
        command.Examples("oml storage verify", "oml storage verify --repair");
        return command.Runs(async session =>
        {
            var result = await VerifyAsync(session, session.Get(repair));
            session.Result(result, () => Show(session, result, session.Get(repair)));
            return result.Damaged.All(file => file.IsRepaired) ? ExitCodes.Done : ExitCodes.Failed;
        });
    }

    private static async Task<StorageVerification> VerifyAsync(CliSession session, bool repair)
    {
        List<DamagedFile> damaged = [];
        var files = 0L;
        var pages = 0;
        string? after = null;
        do
        {
            var page = await session.Client.Storage.VerifyAsync(repair, after, session.Stopping);
            damaged.AddRange(page.Damaged);
            files = files + page.Files;
            after = page.Next;
            if (++pages % PagesPerNote == 0)
                session.Note($"checked {files:N0} files so far");
        } while (after is not null);

        return new() { Files = files, Damaged = damaged };
    }

    private static void Show(CliSession session, StorageVerification result, bool repair)
    {
        foreach (var file in result.Damaged)
        {
            var remedy = file switch
            {
                { IsRepaired: true } => "It was repaired.",
                { HasIntactCopy: false } =>
                    "No intact copy was found. Import the same file again, or restore a backup.",
                _ when repair => "The repair failed. Import the same file again.",
                _ => "An intact copy exists; run: oml storage verify --repair",
            };
            session.Line(
                $"{string.Join(", ", file.Owners)}: file {file.Sha256} is {file.Problem}. {remedy}"
            );
        }

        session.Line(
            $"files checked: {result.Files:N0}, damaged: {result.Damaged.Count:N0}, repaired: {result.Damaged.Count(file => file.IsRepaired):N0}"
        );
    }
}
