using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class TrialScriptTests
{
    [ProgramFact("bash", "bash")]
    public async Task A_version_is_read_although_the_PATH_of_the_unit_has_no_system_programs()
    {
        await using var node = LocalNode.Here();
        var variables = new Dictionary<string, string> { ["PATH"] = "/nowhere" };

        var programs = await ProgramReading.ReadAsync(
            node, Environment.UserName, variables, ["/bin/bash"], CancellationToken.None);

        Assert.NotNull(Assert.Single(programs).Version);
    }

    [ProgramFact("python3", "python3")]
    public async Task An_etcd_peer_is_trusted_by_an_intermediate_CA_without_its_root()
    {
        using var root = Issue("root", null, isAuthority: true);
        using var intermediate = Issue("intermediate", root, isAuthority: true);
        using var peer = Issue("localhost", intermediate, isAuthority: false);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var node = LocalNode.Here();
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, intermediate.ExportCertificatePem());
            var url = $"https://{listener.LocalEndpoint}";
            var client = new ServiceConnection(ConnectionKind.EtcdPeer, url) { Verifies = true, CaFile = file };
            var results = ServiceConnection.TryAsync(node, Environment.UserName, [client], CancellationToken.None);

            await AnswerAsync(listener, peer).WaitAsync(TimeSpan.FromMinutes(1));

            Assert.Equal(new LoginResult(LoginOutcome.Accepted, ""), Assert.Single(await results));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [RootFact]
    public async Task The_file_of_a_unit_without_a_user_is_read_as_its_owner()
    {
        await using var node = LocalNode.Here();
        var file = Path.GetTempFileName();
        try
        {
            using var chown = Process.Start("chown", ["nobody", file]);
            await chown.WaitForExitAsync();

            var settings = new SettingsReader(SimulatedTopology.Of, node, CancellationToken.None);
            Assert.Equal("nobody", await settings.ReaderOfAsync("root", file));
            Assert.Equal("pooler", await settings.ReaderOfAsync("pooler", file));
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static async Task AnswerAsync(TcpListener listener, X509Certificate2 certificate)
    {
        using var client = await listener.AcceptTcpClientAsync();
        await using var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsServerAsync(certificate);
        _ = await stream.ReadAsync(new byte[4096]);
        await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isAuthority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (issuer is null)
        {
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        }

        using var issued = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return issued.CopyWithPrivateKey(key);
    }
}
