using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Tensors;

public sealed class KeptColumnsTests
{
    [Theory]
    [InlineData("a")]
    [InlineData("\U0001F600")]
    [InlineData("e\u0301")]
    [InlineData("\U0001F1F3\U0001F1F4")]
    public void A_key_has_up_to_200_characters_as_a_reader_counts_them(string character)
    {
        Assert.Null(KeptColumns.FindKeyProblem(string.Concat(Enumerable.Repeat(character, 200))));
        Assert.Contains(
            "201 characters",
            KeptColumns.FindKeyProblem(string.Concat(Enumerable.Repeat(character, 201))),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_key_that_the_database_cannot_store_is_rejected()
    {
        Assert.NotNull(KeptColumns.FindKeyProblem(""));
        Assert.NotNull(KeptColumns.FindKeyProblem("a\0"));
        Assert.Contains(
            "2000 bytes",
            KeptColumns.FindKeyProblem("e" + new string('\u0301', 1_000)),
            StringComparison.Ordinal
        );
    }
}
