using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Console.Tests.Deletion;

public sealed class TrashSweep(SweepSite site, Browser browser)
    : PageSweep<TrashSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("trash"),
            new("trash/dataset/{p}.rows@1/delete"),
            new("trash/dataset/{p}.discarded/purge"),
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var file = await project.WriteAsync("discarded.csv", "x\n1\n2\n");
        await project.Client.Datasets.ImportAsync(
            $"{project}.discarded",
            [file],
            cancellationToken: project.Token
        );
        await project.Client.Deletion.DeleteAsync(
            new(DeletionKinds.Dataset, $"{project}.discarded"),
            cancellationToken: project.Token
        );
    }
}
