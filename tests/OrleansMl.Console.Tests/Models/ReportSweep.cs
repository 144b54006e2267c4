using OrleansMl.Client.Reports;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Models;

public sealed class ReportSweep(SweepSite site, Browser browser)
    : PageSweep<ReportSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("models/{p}.model/versions/1/report", "class", "column", "cell"),
            new("models/{p}.model/versions/1/report.html") { IsDownload = true },
        ];

    public static Task SeedAsync(SweepProject project) =>
        project.Client.Reports.ComputeAsync(
            new ReportRequest
            {
                Model = $"{project}.model@1",
                Groups = [project.Hostile("column")],
            },
            cancellationToken: project.Token
        );
}
