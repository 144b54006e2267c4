using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Core.Tests.Security;

public sealed class DatasetHoldersTests
{
    private static readonly ProjectTable Table = new([
        new ProjectSnapshot { Name = "shop" },
        new ProjectSnapshot { Name = "lab" },
    ]);

    private static readonly DatasetSnapshot Orders = new()
    {
        Name = "shop.orders",
        LatestVersion = 1,
        Versions = [1],
        Holds =
        [
            new DatasetHold { Holder = "model/shop.late@1", Version = 1 },
            new DatasetHold { Holder = "model/lab.secret@2", Version = 1 },
            new DatasetHold { Holder = "feature/totals@1 of shop.orders@1", Version = 1 },
        ],
    };

    [Fact]
    public void The_owner_learns_only_the_project_of_another_projects_holder() =>
        Assert.Equal(
            "model/shop.late@1, project 'lab', project 'default'",
            string.Join(", ", Orders.Holds.Select(hold => Table.DescribeHolder(Orders.Name, hold)))
        );

    [Theory]
    [InlineData("shop:reader", "model/shop.late@1, another project")]
    [InlineData("lab:reader", "another project, model/lab.secret@2")]
    [InlineData(
        "admin",
        "model/shop.late@1, model/lab.secret@2, feature/totals@1 of shop.orders@1"
    )]
    public void A_caller_sees_the_holders_of_its_own_projects(string role, string expected)
    {
        var caller = AccessGrant.FromRoles("key", [role], ModelPatterns.Any);

        var holds = Table.HideHolders(Orders, caller).Holds;

        Assert.Equal(expected, string.Join(", ", holds.Select(hold => hold.Holder)));
    }
}
