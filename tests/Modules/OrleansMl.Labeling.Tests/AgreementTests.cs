using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Tests;

public sealed class AgreementTests
{
    // Krippendorff's worked example with four coders and missing values, for which he gives 0.743. The kappa is scikit-learn's.
    [Fact]
    public void Alpha_and_kappa_match_reference_values()
    {
        var agreement = Measure("123321412...", "1233224125.3", ".3332342251.", "12332441251.");

        Assert.Equal((11, 3), (agreement.Rows, agreement.Conflicts));
        Assert.Equal(0.743, agreement.Alpha!.Value, 3);
        var pair = agreement.Pairs.Single(pair => pair is { First: "p0", Second: "p1" });
        Assert.Equal((9, 8 / 9.0), (pair.Rows, pair.Agreement));
        Assert.Equal(0.8448, pair.Kappa!.Value, 4);
    }

    [Fact]
    public void Agreement_on_a_single_class_is_undefined_and_not_perfect()
    {
        var agreement = Measure("111", "111");

        Assert.Null(agreement.Alpha);
        Assert.Null(Assert.Single(agreement.Pairs).Kappa);
    }

    [Fact]
    public void A_tie_has_no_label_until_a_majority_or_a_decision_breaks_it()
    {
        var ledger = new LabelLedger();

        Assert.Equal("ham", Apply("ann", LabelAction.Label, "ham"));
        Assert.Null(Apply("bob", LabelAction.Label, "spam"));
        Assert.Null(Apply("cy", LabelAction.Skip, null));
        Assert.Equal("spam", Apply("cy", LabelAction.Label, "spam"));
        Assert.Equal("ham", Apply("bob", LabelAction.Decide, "ham"));
        Assert.Equal("spam", Apply("ann", LabelAction.Reopen, null));
        Assert.Null(Apply("cy", LabelAction.Remove, null));

        string? Apply(string person, LabelAction action, string? label)
        {
            var encoded = LabelEdits.Encode([new(new RowId(-7), person, action, label)]);
            ledger.Apply(LabelEdits.Decode(encoded).Single());
            return LabelMark.Resolve(ledger.Rows[new RowId(-7)]);
        }
    }

    private static LabelAgreement Measure(params string[] people) =>
        AgreementStatistics.Of(
            people[0]
                .Select(
                    (_, row) =>
                        people
                            .Select(
                                (labels, i) =>
                                    new LabelMark(
                                        $"p{i}",
                                        labels[row] == '.' ? null : $"{labels[row]}",
                                        false
                                    )
                            )
                            .ToArray()
                )
        );
}
