using System.Security.Cryptography;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Reports.Membership;

/// <summary>The rows that a membership attack must tell apart. They should differ in nothing but whether the model was trained on them.</summary>
/// <param name="Members">Positions in <see cref="ReportContext.Training"/>.</param>
/// <param name="NonMembers">Positions in <see cref="ReportContext.Evaluated"/>.</param>
internal sealed record MembershipRows(int[] Members, int[] NonMembers)
{
    private const int MaxRows = 30_000;
    private const int MinWindow = 200;

    /// <summary>Held-out rows count as copies if they match a training row this much more often than training rows match each other.</summary>
    private const double MinCopiedFraction = 0.02;

    /// <summary>Why rows were not assigned to the splits independently, which a bound on ε requires; null if they were.</summary>
    public string? Dependence { get; private init; }

    /// <summary>Whether the two sides come from different periods, so that drift looks like membership.</summary>
    public bool IsShifted { get; private init; }

    /// <summary>Chooses the rows, and notes what limits the comparison.</summary>
    public static MembershipRows Choose(ReportContext context, SectionWriter section)
    {
        var rows = new MembershipRows(
            ExplainedSample.Draw(context.Training.Count, MaxRows, context.Seed),
            ExplainedSample.Draw(context.Evaluated.Count, MaxRows, context.Seed)
        );
        // Imported models have no warnings, because nothing checked their rows.
        var warnings = context.Version.Warnings;
        if (
            warnings?.Any(warning => warning.Code == TrainingWarningCodes.TrainTestOverlap) != false
        )
            rows = rows.WithoutCopies(context, section);
        NoteTraining(context, section);

        var splits = context.Dataset?.Splits ?? new SplitPolicy();
        if (splits.Time is { } time)
            return rows.NearestInTime(context, time, section);
        if (splits.Group is { } group)
        {
            section.AddNote(
                $"The dataset is split by '{group}', so the attack tests whether a row's group was in the training data. The confidence intervals ignore correlation within a group, so they may be too narrow."
            );
            return rows with
            {
                Dependence =
                    $"the dataset is split by '{group}', but ε covers individual rows, not groups",
            };
        }

        if (splits.Kind is SplitKind.Given || context.Version.Lineage.Config is null)
            section.AddNote(
                "The training rows and the held-out rows were chosen outside the cluster. If they are not a random split of the same data, the attack can succeed even though the model leaks nothing."
            );
        return rows;
    }

    private static void NoteTraining(ReportContext context, SectionWriter section)
    {
        if (context.Version.Lineage.Parent is { } parent)
            section.AddNote(
                $"The model was fine-tuned from {parent}. The attack treats the whole training split as seen in training. This includes rows that only an earlier model version was trained on."
            );
        if (
            TrainedVersion.Of(context.Version).Config?.Trainer.MaxSteps is not null
            && context.Run?.Progress is { Epoch: <= 1 }
        )
            section.AddNote(
                "Training ended within its first epoch (max_steps). The model therefore never saw some of the training rows. The membership inference test still counts those rows as training data, so it may underestimate the risk."
            );
    }

    /// <summary>Training leaves out the copies of held-out rows if it can; if it cannot, those held-out rows are members in effect.</summary>
    private MembershipRows WithoutCopies(ReportContext context, SectionWriter section)
    {
        var members = Fingerprints(context.Training);
        var others = Fingerprints(context.Evaluated);
        var counter = new DuplicateCounter<ulong>();
        foreach (var member in members)
            counter.Add(member);
        foreach (var other in others)
            counter.AddOther(other);

        var heldOutCopies = (double)counter.SharedOtherRows / others.Length;
        var byChance = (double)counter.RepeatedRows / members.Length;
        if (context.Version.Warnings is null && heldOutCopies <= byChance + MinCopiedFraction)
            return this;

        var kept = new MembershipRows(
            [.. Members.Where(row => !counter.IsInBoth(members[row]))],
            [.. NonMembers.Where(row => !counter.IsInBoth(others[row]))]
        );
        section.AddNote(
            $"{Members.Length - kept.Members.Length:N0} training rows and {NonMembers.Length - kept.NonMembers.Length:N0} held-out rows were left out of the attack, because the same inputs occur in both splits. Only a sample of the rows was checked for duplicates. Any undetected duplicates may make the attack look weaker than it is."
        );
        return kept with
        {
            Dependence =
                "the dataset has duplicate rows, but ε covers individual rows, not sets of copies",
        };

        ulong[] Fingerprints(ReportRows rows)
        {
            var inputs = context.Model.Encode(rows).Select(RowPerturbation.Rows).ToList();
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var fingerprints = new ulong[rows.Count];
            for (var row = 0; row < rows.Count; row++)
            {
                foreach (var input in inputs)
                    hash.AppendData(input[row].Span);
                fingerprints[row] = BitConverter.ToUInt64(hash.GetHashAndReset());
            }
            return fingerprints;
        }
    }

    /// <summary>Keeps the latest members and the earliest non-members, between which the data has drifted least.</summary>
    private MembershipRows NearestInTime(ReportContext context, string time, SectionWriter section)
    {
        var window = Math.Max(MinWindow, NonMembers.Length / 2);
        section.AddNote(
            $"The dataset is split by time ('{time}'), so the attack compares the latest training rows with the earliest held-out rows. Data drift alone can still raise the attack's AUC. To rule out drift, train on a random split."
        );
        return new MembershipRows(
            [.. Members.OrderByDescending(TimeOf(context.Training)).Take(window)],
            [.. NonMembers.OrderBy(TimeOf(context.Evaluated)).Take(window)]
        )
        {
            Dependence = "the dataset is split by time, so drift could pass for a privacy leak",
            IsShifted = true,
        };

        Func<int, IComparable?> TimeOf(ReportRows rows) =>
            rows.Columns.ElementAtOrDefault(rows.IndexOf(time)) switch
            {
                { Integers: { } integers } => row => integers[row],
                { Numbers: { } numbers } => row => numbers[row],
                { Texts: { } texts } => row => texts[row],
                _ => row => rows.RowNumbers[row],
            };
    }
}
