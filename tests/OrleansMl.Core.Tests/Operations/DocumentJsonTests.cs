using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Tests.Operations;

public sealed class DocumentJsonTests
{
    [Theory]
    [InlineData(
        """{"bacthing":{"maxBatchSize":16}}""",
        "unknown key 'bacthing'; did you mean 'batching'?"
    )]
    [InlineData(
        """{"batching":{"maxBatchSiz":16}}""",
        "batching: unknown key 'maxBatchSiz'; did you mean 'maxBatchSize'?"
    )]
    [InlineData(
        """{"sequences":{"states":[{"input":"a","output":"b","shape":[1],"intial":[0]}]}}""",
        "sequences.states[0]: unknown key 'intial'; did you mean 'initial'?"
    )]
    public void A_misspelled_key_is_reported_with_the_nearest_valid_one(
        string json,
        string expected
    )
    {
        var error = Assert.Throws<JsonException>(() => DocumentJson.Read<ServingPolicy>(json));

        Assert.Equal(expected, error.Message);
    }

    [Theory]
    [InlineData(
        """[{"key":5,"actual":"5.1"}]""",
        "[0].actual: expected a number without quotes, got '5.1'."
    )]
    [InlineData(
        """[{"correction":[]}]""",
        "[0].correction: expected true or false without quotes, got an array."
    )]
    [InlineData("{}", "expected an array, got an object.")]
    public void A_value_of_the_wrong_type_is_described_without_dotnet_names(
        string json,
        string expected
    )
    {
        var error = Assert.Throws<JsonException>(() => DocumentJson.Read<OutcomeReport[]>(json));

        Assert.Equal(expected, error.Message);
    }

    [Fact]
    public void An_unknown_choice_lists_the_valid_ones()
    {
        var error = Assert.Throws<JsonException>(() =>
            DocumentJson.Read<ServingPolicy>("""{"traffic":{"outcome":"numeric"}}""")
        );

        Assert.Equal(
            "traffic.outcome: expected one of binary, number, got 'numeric'.",
            error.Message
        );
    }

    [Fact]
    public void Known_keys_are_read_in_any_letter_case() =>
        Assert.Equal(
            16,
            DocumentJson
                .Read<ServingPolicy>("""{"Batching":{"maxBatchSize":16}}""")!
                .Batching!.MaxBatchSize
        );

    [Fact]
    public void Invalid_JSON_keeps_the_position_from_the_parser() =>
        Assert.Contains(
            "LineNumber",
            Assert
                .Throws<JsonException>(() => DocumentJson.Read<ServingPolicy>("{\"batching\":"))
                .Message,
            StringComparison.Ordinal
        );
}
