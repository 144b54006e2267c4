using System.CommandLine;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;

namespace OrleansMl.Cli.Models;

internal static class WithdrawCommand
{
    public static Command Build()
    {
        var command = new Command(
            "withdraw",
            "Hide items from all lists of a recommender, without retraining. Prints the withdrawn items."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var items = command.Argument<string[]>("ITEM", "The items' IDs.");
        items.Arity = ArgumentArity.ZeroOrMore;
        var restore = command.Option<bool>("--restore", "Let the items be recommended again.");
        command.Examples("oml model withdraw shop a1 a2", "oml model withdraw shop a1 --restore");

        return command.Runs(async session =>
        {
            var withdrawn = await new HttpCalls(session.Client).WithdrawAsync(
                session.Get(model),
                session.Get(items),
                session.Get(restore),
                session.Stopping
            );
            session.Result(
                withdrawn,
                $"withdrawn: {string.Join(", ", withdrawn.DefaultIfEmpty("none"))}"
            );
        });
    }
}
