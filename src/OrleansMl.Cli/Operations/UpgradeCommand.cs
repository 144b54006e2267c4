using System.CommandLine;

namespace OrleansMl.Cli.Operations;

internal static class UpgradeCommand
{
    public static Command Build()
    {
        var command = new Command("upgrade", "Manage an upgrade of the cluster's silos.")
        {
            Finish(),
        };
        command.Examples("oml upgrade finish");
        return command;
    }

    private static Command Finish()
    {
        var command = new Command(
            "finish",
            "Finish the upgrade once all silos run the new release. Afterwards, silos of the previous release can no longer start."
        );
        command.Examples("oml upgrade finish");
        return command.Runs(async session =>
        {
            var status = await session.Client.FinishUpgradeAsync(session.Stopping);
            session.Result(
                status,
                $"the upgrade of cluster {status.ClusterId} to {status.Version} is finished"
            );
        });
    }
}
