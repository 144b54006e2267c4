using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Tests.Training.Configuration;

namespace OrleansMl.Core.Tests.Flows;

public sealed class FlowRunSchedulerTests
{
    private const string Diamond = """
        parameters: { limit: 0.8 }
        steps:
          a: { do: x }
          b: { do: x, with: { of: "${a.version}" } }
          c: { do: x, after: [a], if: a.score > parameters.limit }
          d: { do: x, after: [b, c] }
          worse: { do: x, after: [a, b], when: failed }
          last: { do: x, after: [d], when: ended }
        """;

    [Fact]
    public void Steps_run_as_soon_as_their_dependencies_have_ended()
    {
        var course = Course(Diamond);

        Assert.Equal(["a"], Names(course));
        End(course, "a", new { version = "m@3", score = 0.9 });
        Assert.Equal(["b", "c"], Names(course));
        End(course, "c");
        Assert.Empty(Names(course));
        End(course, "b");
        Assert.Equal(["d"], Names(course));
        End(course, "d");
        Assert.Equal(["last"], Names(course));
        End(course, "last");

        Assert.Null(course.Failure);
        Assert.Equal((6, 6), course.Count);
        Assert.Equal("no upstream step failed", Step(course, "worse").Reason);
    }

    [Fact]
    public void Steps_after_a_rejection_are_skipped_except_those_that_handle_it()
    {
        var course = Course(Diamond);
        _ = Names(course);
        End(course, "a", new { version = "m@3", score = 0.7 });
        Assert.Equal(["b"], Names(course));
        course.End(
            new FlowStep
            {
                Name = "b",
                Phase = FlowStepPhase.Refused,
                Reason = "the scale is broken",
            }
        );

        Assert.Equal(["worse", "last"], Names(course));
        Assert.Equal("the condition a.score > parameters.limit is false", Step(course, "c").Reason);
        Assert.Equal("'b' was rejected", Step(course, "d").Reason);
        Assert.Equal("step 'b' was rejected: the scale is broken", course.Failure);
    }

    [Fact]
    public void A_list_is_done_item_by_item_and_its_results_are_a_list()
    {
        var course = Course(
            """
            steps:
              each: { do: x, for_each: [oslo, bergen], with: { city: "${item}", all: "in ${item}" } }
              all: { do: x, with: { of: "${each}" } }
            """
        );

        var due = course.Next();
        Assert.Equal(["each[0]", "each[1]"], due.Select(step => step.Name));
        Assert.Equal(
            "city: bergen\nall: \"in bergen\"\n",
            due[1].Step.Document.With!.Write(due[1].Values.Find)
        );
        End(course, "each[1]", 2);
        Assert.Empty(course.Next());
        End(course, "each[0]", 1);
        var last = Assert.Single(course.Next());
        Assert.Equal("of: [1, 2]\n", last.Step.Document.With!.Write(last.Values.Find));
    }

    [Fact]
    public void A_resumed_run_repeats_only_the_failed_steps()
    {
        var course = Course(Diamond);
        _ = Names(course);
        End(course, "a", new { version = "m@3", score = 0.9 });
        _ = Names(course);
        End(course, "c");
        course.End(new FlowStep { Name = "b", Phase = FlowStepPhase.Failed });

        Assert.Equal(["b"], Names(Course(Diamond, course.Run)));
    }

    [Fact]
    public void A_failure_propagates_past_the_steps_that_were_skipped_because_of_it()
    {
        var course = Course(
            "steps: { a: { do: x }, b: { do: x, after: [a] }, c: { do: x, after: [b] }, tell: { do: x, after: [c], when: failed, with: { why: '${failure}' } } }"
        );
        _ = Names(course);
        course.End(
            new FlowStep
            {
                Name = "a",
                Phase = FlowStepPhase.Refused,
                Reason = "grams",
            }
        );

        var tell = Assert.Single(course.Next());
        Assert.Equal(
            "why: \"step 'a' was rejected: grams\"\n",
            tell.Step.Document.With!.Write(tell.Values.Find)
        );
    }

    [Fact]
    public void A_resumed_run_keeps_the_results_of_a_list()
    {
        const string Flow =
            "steps: { each: { do: x, for_each: [a] }, all: { do: x, with: { of: '${each}' } } }";
        var course = Course(Flow);
        _ = Names(course);
        End(course, "each[0]", 7);

        var last = Assert.Single(Course(Flow, course.Run).Next());
        Assert.Equal("of: [7]\n", last.Step.Document.With!.Write(last.Values.Find));
    }

    [Fact]
    public void The_largest_run_can_be_saved_and_keeps_the_values_that_its_steps_reference()
    {
        var flow = $$"""
            steps:
              first: { do: x }
              each: { do: x, for_each: [{{string.Join(
                ',',
                Enumerable.Range(0, FlowPlan.MaxSteps - 3)
            )}}] }
              last: { do: x, with: { of: '${first.long_text}' } }
            """;
        var (course, text) = (Course(flow), new string('x', 20_000));
        foreach (var name in Names(course))
            course.End(
                new FlowStep
                {
                    Name = name,
                    Phase = FlowStepPhase.Succeeded,
                    ExecutionId = $"work/{new string('w', 100)}",
                    Reason = string.Concat(Enumerable.Repeat("'column' is odd; ", 200)),
                    Result = JsonSerializer.SerializeToElement(new { rows = 7, longText = text }),
                }
            );

        // Half of a task's checkpoint size limit.
        Assert.InRange(
            JsonSerializer.Serialize(course.Run, ContractsJson.Options).Length,
            0,
            1 << 20
        );
        Assert.Equal("""{"rows":7}""", Step(course, "each[9]").Result!.Value.GetRawText());
        var last = Assert.Single(Course(flow, course.Run).Next());
        Assert.Equal($"of: {text}\n", last.Step.Document.With!.Write(last.Values.Find));
    }

    [Theory]
    [InlineData("notebook", "1.0", null, "1.0")]
    [InlineData("notebook", "0.5", "2.0", "2.0")]
    [InlineData("notebook", "0.5", "2", "2")]
    [InlineData("notebook", "x", "[draft]", "\"[draft]\"")]
    [InlineData("script", "x", "[a, b]", "\"[a, b]\"")]
    [InlineData("train", "all", "[a, b]", "[\"a\",\"b\"]")]
    public void A_parameter_reaches_code_with_its_type(
        string kind,
        string usual,
        string? given,
        string expected
    )
    {
        var text =
            "{ parameters: { p: "
            + usual
            + " }, steps: { a: { do: "
            + kind
            + ", with: { v: '${parameters.p}' } } } }";
        Assert.True(FlowDocument.TryParse(text, out var plan, out _));

        var values = StepValues.Of(
            plan,
            given is null ? null : new Dictionary<string, string> { ["p"] = given }
        );

        Assert.Equal(
            expected,
            plan.Steps[0].Document.With!.ToJson(values.Find).GetProperty("v").GetRawText()
        );
    }

    [Fact]
    public void A_value_given_for_a_string_parameter_stays_a_string()
    {
        Assert.True(
            FlowDocument.TryParse(
                "{ parameters: { zip: '01067', rate: 1 }, steps: { a: { do: x } } }",
                out var plan,
                out _
            )
        );

        var values = StepValues.Of(
            plan,
            new Dictionary<string, string> { ["zip"] = "04109", ["rate"] = "0.5" }
        );

        Assert.Equal("""{"zip":"04109","rate":0.5}""", values.Find("parameters").GetRawText());
    }

    [Theory]
    [InlineData(
        "steps: { a: { do: x, after: [b] }, b: { do: x, after: [a] } }",
        "circular dependency: a → b → a"
    )]
    [InlineData(
        "steps: { a: { do: x, with: { v: '${tran.version}' } }, train: { do: x } }",
        "did you mean 'train'"
    )]
    [InlineData("steps: { a: { do: x, if: 'b >' } }", "if")]
    [InlineData("steps: { run: { do: x } }", "is not a valid step name")]
    [InlineData(
        "triggers: [{ dataset: a, flow: b }]\nsteps: { a: { do: x } }",
        "expected exactly one of"
    )]
    [InlineData("steps: { a: { do: x, wit: {} } }", "did you mean 'with'")]
    public void An_error_is_reported_with_its_location(string text, string expected)
    {
        Assert.False(FlowDocument.TryParse(text, out _, out var errors));
        Assert.Contains(expected, errors[0].ToString());
    }

    [Fact]
    public void A_name_means_the_value_with_exactly_that_spelling_if_there_is_one()
    {
        var course = Course("{ parameters: { N: 1000, n: 5 }, steps: { a: { do: x } } }");

        var values = Assert.Single(course.Next()).Values;

        Assert.Equal(1000, values.Find("parameters.N").GetInt32());
        Assert.Equal(5, values.Find("parameters.n").GetInt32());
    }

    [Fact]
    public void The_reference_page_matches_the_parsed_keys() =>
        RepositoryFiles.AssertKeys("flow.md", typeof(FlowDocument));

    [Fact]
    public void Every_example_parses()
    {
        foreach (var file in Directory.GetFiles(RepositoryFiles.PathOf("examples"), "flow*.yaml"))
            Assert.True(
                FlowDocument.TryParse(File.ReadAllText(file), out _, out var errors),
                string.Join('\n', errors)
            );
    }

    private static FlowRunScheduler Course(string text, FlowRun? before = null)
    {
        Assert.True(
            FlowDocument.TryParse(text, out var plan, out var errors),
            string.Join('\n', errors)
        );
        return new FlowRunScheduler(
            new FlowRunDocument
            {
                Flow = "f",
                Revision = 1,
                Text = text,
                Cause = "by hand",
                Due = default,
            },
            "f.1",
            plan,
            before,
            new FakeTimeProvider()
        );
    }

    private static IEnumerable<string> Names(FlowRunScheduler course) =>
        [.. course.Next().Select(step => step.Name)];

    private static FlowStep Step(FlowRunScheduler course, string name) =>
        course.Run.Steps.Single(step => step.Name == name);

    private static void End(FlowRunScheduler course, string name, object? result = null) =>
        course.End(
            new FlowStep
            {
                Name = name,
                Phase = FlowStepPhase.Succeeded,
                Result = JsonSerializer.SerializeToElement(result ?? new { }),
            }
        );
}
