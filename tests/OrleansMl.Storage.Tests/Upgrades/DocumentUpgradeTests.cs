using System.Text.RegularExpressions;
using OrleansMl.Core.Features;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Validation;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

/// <summary>In these texts, <c>«old|new»</c> marks each change that the upgrade must make.</summary>
public sealed partial class DocumentUpgradeTests
{
    private const string Training = """
        model: m
        dataset: d
        start_from: { model: m, take: trunk, «if_there|optional»: true, «thaw_after|unfreeze_after»: 3 }
        input_features: [{ name: places, type: text, preprocessing: { «places|hash_buckets»: 64 } }]
        output_features:
          - { name: share, type: number, loss: { type: quantile, "«share|quantile»": 0.9 } }
        """;

    [Fact]
    public void A_feature_view_keeps_its_comments_and_line_ends()
    {
        var text = """
            # 🙂 valid: for two days
            dataset: d
            keys: [k]
            time: t
            «known|available_at»:   known   # over
            «valid|ttl»: 2d
            features:
              - take
              - { name: over, «take|aggregation»: sum, «over|window»: 7d }
            """;

        FeatureViewDocument.Parse(
            Check(DocumentUpgrade.OfFeatureView, text.ReplaceLineEndings("\r\n"))
        );
    }

    [Theory]
    [InlineData("available_at: a«|\ncorrections: true»\nfeatures: [{ name: n, aggregation: sum }]")]
    [InlineData("available_at: a«|\ncorrections: true»\nwhere: n > 0")]
    [InlineData("available_at: a\nfeatures: [n, { name: m, aggregation: last }]")]
    [InlineData("available_at: a\nevent_id: [e]\nwhere: n > 0")]
    [InlineData("available_at: a\ncorrections: false\nwhere: n > 0")]
    [InlineData("available_at: t\nwhere: n > 0")]
    public void A_view_that_inferred_corrections_keeps_them(string keys) =>
        FeatureViewDocument.Parse(
            Check(InferredCorrectionsUpgrade.Apply, $"dataset: d\nkeys: [k]\ntime: t\n{keys}")
        );

    [Fact]
    public void A_training_configuration_keeps_the_same_words_at_other_paths() =>
        TrainingConfigParser.Parse(Check(DocumentUpgrade.OfTraining, Training));

    [Fact]
    public void Json_stays_json()
    {
        var text = Check(
            DocumentUpgrade.OfExpectations,
            """{"«least_rows|min_rows»":5,"columns":{"moves":{"«moves|ignore_drift»":true,"values":["a"]}}}"""
        );

        Assert.True(DataExpectations.TryParse(text, out _, out _));
    }

    [Fact]
    public void A_flow_is_upgraded_with_its_placeholders_and_the_documents_of_its_steps() =>
        CheckFlow(
            """
            «values|parameters»:
              n: 3
              demand: «not_worse|better»
              loss: { type: quantile, «share|quantile»: 0.9 }
              within: not_worse
            steps:
              check: { do: validate, «within|timeout»: 2m, with: { expect: { «least_rows|min_rows»: "${«values|parameters».n}" } } }
              train:
                do: train
                if: «values|parameters».n > 2 and check.values.n != 'values.n'
                with: &config
                  start_from: { «if_there|optional»: true }
                  output_features: [{ loss: "${«values|parameters».loss}" }]
              again: { do: train, with: *config }
              each:
                do: train
                for_each: [{ «thaw_after|unfreeze_after»: 1 }]
                with: { start_from: "${item}" }
              tune:
                do: search
                with:
                  «past|warm_start»: false
                  training: { start_from: { choices: [m, { «thaw_after|unfreeze_after»: 1 }] } }
              promote: { do: promote, with: { if: "${«values|parameters».demand}" } }
              tell:
                do: notify
                with:
                  «tell|body»:
                    tell: |  # values
                      values: ${check.values}
              code:
                do: script
                with:
                  tell: >
                    values.n is
                    ${ «values|parameters».n } of ${«values|parameters»}
                  if: not_worse
            """
        );

    [Theory]
    [InlineData(
        "triggers: [{ alert: late«|, kinds: [rule, drift]» }, { alert: m, kinds: [quality] }]"
    )]
    [InlineData("triggers: [«|{ »alert: late«|, kinds: [rule, drift] }»]")]
    [InlineData("triggers:\n  - alert: 'late' # why«|\n    kinds: [rule, drift]»\n  - dataset: d")]
    [InlineData("if_new_events: &m late\ntriggers: [{ alert: *m«|, kinds: [rule, drift]» }]")]
    [InlineData("\"triggers\": [{\"alert\":\"late\"«|, \"kinds\": [\"rule\", \"drift\"]»}]")]
    public void An_alert_trigger_without_kinds_gets_those_that_it_had(string triggers) =>
        CheckFlow($"steps: {{ a: {{ do: x }} }}\n{triggers}");

    [Fact]
    public void A_step_that_would_hide_the_parameters_is_renamed() =>
        CheckFlow(
            """
            «values|parameters»: { n: 1 }
            steps:
              «parameters|parameters_step»: { do: x }
              b:
                do: x
                after: [«parameters|parameters_step»]
                with: { own: "${«parameters|parameters_step».n}", given: "${«values|parameters».n}" }
            """
        );

    [Fact]
    public void A_scalar_whose_escapes_hide_a_word_is_written_again() =>
        CheckFlow("""steps: { a: { do: x, with: { n: "${«\u0076alues|parameters».n}" } } }""");

    [Fact]
    public void The_training_configuration_inside_a_federated_job_is_upgraded() =>
        Check(
            DocumentUpgrade.OfFederatedJob,
            $"""
            name: j
            model:
              config: |
                {Training.ReplaceLineEndings("\n    ")}
            update: {"{ encoding: top_k, share: 0.1 }"}
            """
        );

    [Theory]
    [InlineData("")]
    [InlineData("start_from: { if_there: [")]
    public void A_text_that_is_not_a_document_is_left_for_its_parser(string text) =>
        Assert.Equal(text, DocumentUpgrade.OfTraining(text));

    [Fact]
    public void A_bundles_configuration_is_upgraded_unless_it_exceeds_the_parsers_limits()
    {
        var upgrade = new BundleUpgrade();
        var deep = $"start_from: {{ if_there: {new string('[', 500)}{new string(']', 500)} }}";

        Check(upgrade.UpgradeTraining, Training);
        Assert.Equal(deep, upgrade.UpgradeTraining(deep));
    }

    private static void CheckFlow(string marked) =>
        Assert.True(
            FlowDocument.TryParse(Check(DocumentUpgrade.OfFlow, marked), out _, out var errors),
            string.Join('\n', errors)
        );

    private static string Check(Func<string, string> upgrade, string marked)
    {
        var expected = Mark().Replace(marked, "$2");

        Assert.Equal(expected, upgrade(Mark().Replace(marked, "$1")));
        Assert.Equal(expected, upgrade(expected));
        return expected;
    }

    [GeneratedRegex(@"«([^|]*)\|([^»]*)»")]
    private static partial Regex Mark();
}
