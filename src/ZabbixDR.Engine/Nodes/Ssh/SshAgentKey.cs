using Renci.SshNet;
using Renci.SshNet.Security;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A key or certificate in an agent. A failed signature is told apart from a failed connection.</summary>
internal sealed class SshAgentKey(SshAgent agent, IPrivateKeySource key) : IPrivateKeySource
{
    public IReadOnlyCollection<HostAlgorithm> HostKeyAlgorithms { get; } =
        [.. key.HostKeyAlgorithms.Select(algorithm => new Algorithm(agent, algorithm))];

    public byte[] PublicKey => HostKeyAlgorithms.First().Data;

    private sealed class Algorithm(SshAgent agent, HostAlgorithm inner) : HostAlgorithm(inner.Name)
    {
        public override byte[] Data => inner.Data;

        public override byte[] Sign(byte[] data)
        {
            try
            {
                return inner.Sign(data);
            }
            catch (Exception error) when (agent.FailureOf(error) is { } failure)
            {
                throw failure;
            }
        }

        public override bool VerifySignature(byte[] data, byte[] signature) => inner.VerifySignature(data, signature);
    }
}
