using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The keys under <c>attack</c>.</summary>
internal sealed record AttackContent : IConvertibleSection
{
    private const string Multiplies =
        "The factor by which a malicious device multiplies its update.";
    private const string FactorKey = "factor";

    [Key("The attack that malicious devices perform.")]
    public AttackKind Type { get; init; }

    [Key(
        "Fraction of devices that are malicious.",
        For = "label_flip sign_flip scaled backdoor colluding"
    )]
    [Range(0, 1)]
    public double Share { get; init; } = 0.1;

    [Key(Multiplies, For = "sign_flip colluding")]
    [Range(0, 1_000_000, Above = true)]
    public double Factor { get; init; } = 1;

    [Key(Multiplies, Name = FactorKey, For = "scaled")]
    [Range(0, 1_000_000, Above = true)]
    public double ScaledFactor { get; init; } = 10;

    [Key(Multiplies, Name = FactorKey, For = "backdoor")]
    [Range(0, 1_000_000, Above = true)]
    public double BackdoorFactor { get; init; } = 5;

    [Key(
        "Index of the attacker's target class. The attacker wants the model to predict this class whenever an example contains the backdoor trigger.",
        For = "backdoor"
    )]
    [Range(0, 1_000_000)]
    public int Target { get; init; }

    [Key(
        "Size of the backdoor trigger, in input values (such as pixels). The trigger overwrites the last input values of an example.",
        For = "backdoor"
    )]
    [Range(1, 1_000_000)]
    public int Values { get; init; } = 16;

    public object Make() =>
        Type switch
        {
            AttackKind.None => new SimulationAttack(),
            AttackKind.LabelFlip => new SimulationAttack(Type, Share),
            AttackKind.Scaled => new SimulationAttack(Type, Share, ScaledFactor),
            AttackKind.Backdoor => new SimulationAttack(
                Type,
                Share,
                BackdoorFactor,
                new BackdoorTrigger(Target, Values)
            ),
            _ => new SimulationAttack(Type, Share, Factor),
        };
}
