using System.CommandLine;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Deletion;

/// <summary>The verb <c>delete</c> of each kind of resource.</summary>
internal static class RemoveCommand
{
    /// <summary>Builds the <c>delete</c> command of a noun.</summary>
    public static Command For(string kind, string description, string example)
    {
        var command = new Command("delete", description);
        var name = command.Argument<string>(
            "NAME",
            kind == DeletionKinds.Model
                ? "NAME@VERSION for one version, or NAME for all."
                : "The name or ID."
        );
        return command.Examples(example).Deletes(kind, name);
    }

    /// <summary>Adds the arguments <c>KIND</c> and <c>NAME</c>.</summary>
    public static Func<CliSession, ResourceRef> Resource(
        this Command command,
        IReadOnlyList<string> kinds,
        ArgumentArity? arity = null
    )
    {
        var kind = command.Argument<string>("KIND", $"One of {string.Join(", ", kinds)}.", arity);
        // Otherwise the list of commands shows every kind, and its first column grows that wide.
        kind.HelpName = "KIND";
        kind.AcceptOnlyFromAmong([.. kinds]);
        var name = command.Argument<string>(
            "NAME",
            "The name or ID. Write a version of a model or dataset as NAME@VERSION.",
            arity
        );
        return session => new(session.Get(kind), session.Get(name));
    }

    /// <summary>Adds the option that ties a deletion to its dry run.</summary>
    public static Option<string?> Confirmation(this Command command) =>
        command.Option<string?>(
            "--confirm CODE",
            "Fail unless this deletes exactly what the dry run that printed the code showed."
        );

    /// <summary>Adds the options of a deletion to a command, and makes it delete.</summary>
    /// <param name="kind">The kind of resource.</param>
    /// <param name="name">The argument that names the resource.</param>
    public static Command Deletes(this Command command, string kind, Argument<string> name)
    {
        var dryRun = command.Option<bool>(
            "--dry-run",
            "Only show what would be deleted, what depends on it and the bytes freed."
        );
        var force = command.Option<bool>(
            "--force",
            "Delete it even if it is in use or pinned. If it is running, cancel it first."
        );
        var purge = command.Option<bool>(
            "--purge",
            "Delete it permanently and free its storage now, instead of moving it to the trash."
        );
        var confirm = command.Confirmation();
        return command.Runs(async session =>
        {
            var options = new DeleteOptions
            {
                DryRun = session.Get(dryRun),
                Force = session.Get(force),
                Purge = session.Get(purge),
                Confirmation = session.Get(confirm),
            };
            var result = await session.Client.Deletion.DeleteAsync(
                new ResourceRef(kind, session.Get(name)),
                options,
                session.Stopping
            );
            session.Result(result, () => DeletionText.Deleted(session, result));
        });
    }
}
