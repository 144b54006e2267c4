using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Voters;

namespace OrleansMl.Labeling.Tests;

public sealed class VoterTests
{
    [Theory]
    [InlineData("win", "You WIN!", true)]
    [InlineData("win", "winter twin", false)]
    [InlineData("win", "winter, then a win", true)]
    [InlineData("gift card", "a gift card.", true)]
    [InlineData("$", "only $5", true)]
    [InlineData("über", "ÜBER uns", true)]
    [InlineData("caf", "café", false)]
    [InlineData("免费", "今天免费领取", true)]
    [InlineData("win", null, false)]
    public void A_keyword_matches_whole_words_in_any_case(
        string keyword,
        string? text,
        bool matches
    )
    {
        using var voter = new KeywordVoter(new() { Keywords = ["wi", keyword] }, vote: 1);

        Assert.Equal(matches ? 1 : LabelClasses.None, Vote(voter, text));
    }

    [Fact]
    public void Nested_repetition_is_matched_in_linear_time()
    {
        using var voter = new RegexVoter(
            new() { Regex = "^(a+)+$", Timeout = TimeSpan.FromMinutes(1) },
            vote: 1,
            TimeProvider.System
        );

        Assert.Equal(LabelClasses.None, Vote(voter, new string('a', 100) + "!"));
    }

    [Fact]
    public void A_pattern_that_needs_backtracking_stops_at_its_time_limit()
    {
        using var voter = new RegexVoter(
            new() { Regex = @"^(a|aa)+\1(?=b)", Timeout = TimeSpan.FromMilliseconds(50) },
            vote: 1,
            TimeProvider.System
        );

        var error = Assert.Throws<InvalidInputException>(() =>
            Vote(voter, new string('a', 200) + "!b")
        );

        Assert.Contains("exceeded its time limit", error.Message);
    }

    [Fact]
    public void Integers_are_class_indexes_only_if_no_class_is_named_by_one()
    {
        Assert.Equal((short)1, new LabelClasses(["ham", "spam"]).Find("1"));
        Assert.Equal((short)0, new LabelClasses(["1", "2"]).Find("1"));
        Assert.Null(new LabelClasses(["1", "2"]).Find("0"));
    }

    [Fact]
    public void A_model_class_is_matched_by_name_and_never_by_position()
    {
        Assert.Equal((short)0, new LabelClasses(["Yes", "No"]).FindPredicted("true"));
        Assert.Null(new LabelClasses(["ham", "spam"]).FindPredicted("true"));
        Assert.Null(new LabelClasses(["ham", "spam"]).FindPredicted("1"));
    }

    [Fact]
    public void A_row_keeps_its_ID_when_its_key_column_changes_from_integers_to_numbers()
    {
        var column = new DatasetColumn { Name = "id", Kind = ColumnKind.Integer };
        var before = RowId.Of([column], [new ColumnBatch { Integers = [17] }], rows: 1);
        var after = RowId.Of(
            [column with { Kind = ColumnKind.Number }],
            [new ColumnBatch { Numbers = [17] }],
            rows: 1
        );

        Assert.Equal(before, after);
        Assert.Equal(RowId.Of(["17"]), before[0]);
        Assert.NotEqual(RowId.Of(["ab", "c"]), RowId.Of(["a", "bc"]));
    }

    [Fact]
    public void The_reference_page_matches_the_parsed_keys() =>
        RepositoryFiles.AssertKeys("labeling.md", typeof(LabelingDocument));

    private static short Vote(Voter voter, string? text)
    {
        var votes = new short[1];
        voter.Vote(
            [new ColumnBatch { Texts = [text] }],
            votes,
            TestContext.Current.CancellationToken
        );
        return votes[0];
    }
}
