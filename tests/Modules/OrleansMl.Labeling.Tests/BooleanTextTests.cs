using OrleansMl.Labeling.Documents;
using OrleansMl.Updates.Values;

namespace OrleansMl.Labeling.Tests;

public sealed class BooleanTextTests
{
    [Fact]
    public void Every_pair_that_an_import_accepts_is_recognized_as_categories_and_as_classes()
    {
        foreach (var (no, yes) in BooleanText.Pairs)
        {
            var known = Vocabulary.Of([no, yes]);
            var classes = new LabelClasses([no, yes]);

            Assert.Equal((yes, no), (known.Find("true"), known.Find("false")));
            Assert.Equal((short)1, classes.FindPredicted("true"));
            Assert.Equal((short)0, classes.FindPredicted("false"));
        }
    }

    [Fact]
    public void A_letter_without_its_opposite_is_not_a_boolean_class() =>
        Assert.Null(new LabelClasses(["M", "F"]).FindPredicted("false"));
}
