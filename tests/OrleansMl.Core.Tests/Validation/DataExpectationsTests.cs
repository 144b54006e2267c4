using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Core.Validation;

namespace OrleansMl.Core.Tests.Validation;

public sealed class DataExpectationsTests
{
    [Fact]
    public void The_reference_page_matches_the_parsed_keys() =>
        RepositoryFiles.AssertKeys("expectations.md", typeof(DataExpectations));

    [Fact]
    public void The_example_parses()
    {
        Assert.True(
            DataExpectations.TryParse(
                RepositoryFiles.Example("parcels-expected.yaml"),
                out var expected,
                out _
            )
        );
        Assert.True(expected.Columns["weight_kg"].Strict);
        Assert.Single(expected.Conditions);
    }
}
