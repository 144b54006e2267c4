using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Operations;

public sealed class QueryReadingTests
{
    [Fact]
    public void A_date_whose_day_and_month_could_be_swapped_is_rejected()
    {
        var request = new DefaultHttpContext().Request;
        request.QueryString = new QueryString("?from=01.10.2026&to=2026-10-01");

        var error = Assert.Throws<RequestException>(() => QueryReading.Time(request, "from"));

        Assert.Contains("day and month is ambiguous", error.Message, StringComparison.Ordinal);
        Assert.Equal(10, QueryReading.Time(request, "to")?.Month);
    }
}
