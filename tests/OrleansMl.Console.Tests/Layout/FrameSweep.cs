using System.Net;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Layout;

public sealed class FrameSweep(SweepSite site, Browser browser)
    : PageSweep<FrameSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("sign-in?return=/console/%22%3E%3Cb/x-hostile%3E&ended=1"),
            new("nowhere/%22%3E%3Cb%20x-hostile%3E") { Status = HttpStatusCode.NotFound },
            new("features?offset=%3Cb%20x-hostile%3Eshop:query", "query")
            {
                Status = HttpStatusCode.BadRequest,
            },
        ];

    public static Task SeedAsync(SweepProject project) => Task.CompletedTask;
}
