using static System.FormattableString;

namespace OrleansMl.Federated.Tests.Continuation;

/// <summary>100 continued jobs on real tables, judged on a third of the people, who are in no fleet.</summary>
public sealed class RealPromotionTests(ITestOutputHelper output)
{
    private const string FolderVariable = "OML_RDATASETS";
    private const int JobsPerTable = 20;

    private static readonly Dictionary<string, string[][]> Tables = new()
    {
        ["design"] =
        [
            ["VerbAgg", "id", "r2", "Anger", "Gender btype situ mode"],
            ["Chem97", "school", "score", "age gcsescore", "gender"],
            ["rwm5yr", "id", "docvis", "hospvis age hhninc educ", "female outwork kids"],
            ["Tuna", "Tuna.hid", "Tuna.choice", "price.skw price.cosw price.sko price.coso", ""],
            ["airfare", "id", "fare", "dist passen bmktshr", "year"],
            ["Contraception", "district", "use", "age", "livch urban"],
            ["wagepan", "nr", "lwage", "educ exper hours", "black married union"],
            ["Hsb82", "school", "mAch", "ses", "minrty sx sector"],
            [
                "Cracker",
                "id",
                "choice",
                "price.sunshine price.kleebler price.nabisco price.private",
                "disp.nabisco",
            ],
            ["Males", "nr", "union", "school exper wage", "ethn maried"],
            ["egsingle", "childid", "math", "year size lowinc mobility", "female black hispanic"],
            ["PSID7682", "id", "wage", "experience weeks education", "occupation union gender"],
            [
                "Catsup",
                "id",
                "choice",
                "price.heinz41 price.heinz32 price.heinz28 price.hunts32",
                "disp.heinz32",
            ],
            [
                "Ketchup",
                "Ketchup.hid",
                "Ketchup.choice",
                "price.heinz price.hunts price.delmonte price.stb",
                "",
            ],
            ["guImmun", "comm", "immun", "pcInd81", "kid2p ethn momEd rural"],
        ],
        ["final"] =
        [
            [
                "Yogurt",
                "id",
                "choice",
                "price.yoplait price.dannon price.hiland price.weight",
                "feat.dannon",
            ],
            ["LaborSupply", "id", "lnhr", "lnwg age kids", "disab"],
            ["InstEval", "s", "y", "studage lectage", "service dept"],
            ["bdf", "schoolNR", "langPOST", "IQ.verb ses langPRET", "sex Minority"],
            ["respiratory", "subject", "status", "age month", "treatment centre"],
        ],
    };

    /// <summary>The people of the first month, those of them who stay, those who join, and whether an app update adds a column.</summary>
    private static readonly (int First, int Staying, int Joining, bool Grows)[] Months =
    [
        (24, 12, 0, false),
        (24, 12, 12, true),
        (20, 15, 100, false),
        (160, 80, 60, false),
        (160, 120, 40, true),
    ];

    /// <param name="tables">The margins were chosen on the design tables, and the final ones were set aside before.</param>
    [Theory(Explicit = true)]
    [InlineData("design")]
    [InlineData("final")]
    public void At_most_five_of_100_jobs_promote_a_model_that_is_worse_on_unseen_people(
        string tables
    )
    {
        var folder = Environment.GetEnvironmentVariable(FolderVariable);
        Assert.SkipWhen(folder is null, $"needs the tables' CSV files in {FolderVariable}");

        var jobs = Tables[tables]
            .Select(t =>
                PeopleTable.Read(Path.Combine(folder, $"{t[0]}.csv"), t[1], t[2], t[3], t[4])
            )
            .SelectMany(table => Enumerable.Range(0, JobsPerTable).Select(seed => Run(table, seed)))
            .ToList();

        var worse = jobs.FindAll(job => job.Gain < 0);
        var better = jobs.FindAll(job => job.Gain >= 0);
        output.WriteLine(
            Invariant(
                $"""
                promoted: {worse.Count(job =>
                    job.IsPromoted
                )} of {worse.Count} worse, {better.Count(job =>
                    job.IsPromoted
                )} of {better.Count} better
                mean gain of the champion: {jobs.Average(job =>
                    job.IsPromoted ? job.Gain : 0
                ):P2}; never promoting 0, always {jobs.Average(job =>
                    job.Gain
                ):P2}, with hindsight {jobs.Average(job => Math.Max(0, job.Gain)):P2}
                intervals that cover the gain: {jobs.Count(job =>
                    job.IsCovered
                )}; right signs: {jobs.Count(job => job.HasSign)}
                promoted although over 2% worse for old apps: {jobs.Count(job =>
                    job.IsPromoted && job.OldGain < -0.02
                )}
                """
            )
        );
        Assert.InRange(worse.Count(job => job.IsPromoted), 0, jobs.Count / 20);
    }

    private Outcome Run(PeopleTable table, int seed)
    {
        var random = new Random(seed);
        var people = table.People.OrderBy(_ => random.Next()).ToList();
        var unseen = people.TakeLast(Math.Min(1_000, people.Count / 3)).ToList();
        var (first, staying, joining, grows) = Months[seed % Months.Length];
        var scale = Math.Min(1, (people.Count - unseen.Count) / (double)(first + joining));
        (first, staying, joining) = (
            (int)(scale * first),
            (int)(scale * staying),
            (int)(scale * joining)
        );

        var column = grows ? table.Inputs[random.Next(table.Inputs.Count)] : "";
        var champion = new TableJob(
            table.Declare(table.Inputs.Except([column])),
            people[..first]
        ).Model;

        // A third of the fleet keeps the old app.
        var fleet = people[(first - staying)..(first + joining)]
            .Select((person, i) => i % 3 == 0 ? person.Without(column) : person);
        var job = new TableJob(table.Declare(table.Inputs), [.. fleet], champion);
        var evaluation = job.Evaluate();

        var loss = champion.Loss(unseen);
        var gain =
            loss
            - job.Model.Loss(
                unseen.Select((person, i) => i % 3 == 0 ? person.Without(column) : person)
            );
        var metric = champion.Layout.PredictsNumber ? "rmse_gain" : "log_loss_gain";
        var reported = evaluation.Own.Metrics[metric];
        var interval = evaluation.Own.ConfidenceIntervals[metric];
        var outcome = new Outcome(
            gain / loss,
            1 - (job.Model.Loss(unseen.Select(person => person.Without(column))) / loss),
            evaluation.Objection is null,
            interval.Low <= gain && gain <= interval.High,
            reported > 0 == gain > 0
        );
        output.WriteLine(
            Invariant(
                $"{table.Name} {seed % Months.Length} held-out {job.HoldsOut} reported {reported / loss:F4} ± {(interval.High - reported) / loss:F4} true {outcome.Gain:F4} old apps {outcome.OldGain:F4} promoted {outcome.IsPromoted}"
            )
        );
        return outcome;
    }

    /// <param name="Gain">The fraction by which the loss on unseen people falls.</param>
    private sealed record Outcome(
        double Gain,
        double OldGain,
        bool IsPromoted,
        bool IsCovered,
        bool HasSign
    );
}
